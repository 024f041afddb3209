/**
 *   node scripts/docs/main.ts            updates the generated regions in docs/reference
 *   node scripts/docs/main.ts --check    writes nothing, and fails if a page is stale
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apiVersionRegions } from './api-versions.ts'
import { commandRegions } from './commands.ts'
import { configRegions } from './configs.ts'
import { errorRegions } from './errors.ts'
import { eventRegions } from './events.ts'
import { faultRegions } from './faults.ts'
import { helmRegions } from './helm-values.ts'
import { httpRegions } from './http-api.ts'
import { fillRegions, readSource, root } from './markdown.ts'
import { metricRegions } from './metrics.ts'

const generators = {
  'api-versions': apiVersionRegions,
  commands: commandRegions,
  configs: configRegions,
  errors: errorRegions,
  events: eventRegions,
  faults: faultRegions,
  'helm-values': helmRegions,
  'http-api': httpRegions,
  metrics: metricRegions,
}

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values
const problems: string[] = []
for (const [name, generate] of Object.entries(generators)) {
  const path = `docs/reference/${name}.md`
  try {
    const current = readSource(path)
    const expected = fillRegions(current, await generate())
    if (current === expected) continue
    if (check) problems.push(`✗ ${path} is stale; update it with: npm run docs\n`)
    else writeFileSync(join(root, path), expected)
  } catch (error) {
    problems.push(`✗ ${path}: ${error instanceof Error ? error.stack : error}\n`)
  }
}
// The node that supplied the metrics would keep the process alive.
process.stdout.write(problems.join(''), () => process.exit(problems.length === 0 ? 0 : 1))
