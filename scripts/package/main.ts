/**
 *   node scripts/package/main.ts           builds generated/, unless it is up to date
 *   node scripts/package/main.ts --docs    and writes docs/reference/exports.md
 *   node scripts/package/main.ts --check   and fails if that page or the root manifest is not what the sources give,
 *                                          or if the console's page is above its budget
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { generated, root } from './entries.ts'
import { exportsPage } from './exports-page.ts'
import { manifestIn, manifestProblems } from './manifest.ts'
import { budgetProblems, pageSizes } from './page-budget.ts'
import { unlessBuilt } from './stamp.ts'

const exportsFile = join(root, 'docs/reference/exports.md')

async function main(): Promise<void> {
  const { docs, check } = parseArgs({
    options: { docs: { type: 'boolean' }, check: { type: 'boolean' } },
  }).values
  await unlessBuilt(async () => (await import('./build.ts')).buildPackage())
  if (!docs && !check) return
  const { page, missing } = exportsPage(generated)
  if (docs) writeFileSync(exportsFile, page)
  const problems = manifestProblems(manifestIn(root))
  problems.push(...budgetProblems(pageSizes(join(generated, 'web'))))
  if (missing.length > 0) problems.push(`these exports have no docstring: ${missing.join(', ')}`)
  if (page !== readFileSync(exportsFile, 'utf8'))
    problems.push(
      'docs/reference/exports.md is not what the sources give; write it anew: npm run package',
    )
  if (problems.length > 0) throw new Error(problems.join('\n'))
}

await main().catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
})
