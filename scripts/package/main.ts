/**
 * Builds the package into generated/, unless it is up to date.
 *
 *   --docs      also updates the exports page and npm's lockfile
 *   --check     also fails if those or the root manifest are out of date, or if the public API
 *               or the console's page exceeds its size budget
 *   --no-types  omits the type declarations, which the image does not need
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apiBudgetProblems, readDeclarations } from './api-budget.ts'
import { writeCommit } from './commit.ts'
import { generated, root } from './entries.ts'
import { exportsPage } from './exports-page.ts'
import { manifestIn, manifestProblems } from './manifest.ts'
import { npmLockfileDifferences, writeNpmLockfile } from './npm-lockfile.ts'
import { budgetProblems, pageSizes } from './page-budget.ts'
import { unlessBuilt } from './stamp.ts'

async function main(): Promise<void> {
  const { docs, check, types } = parseArgs({
    options: {
      docs: { type: 'boolean' },
      check: { type: 'boolean' },
      types: { type: 'boolean', default: true },
    },
    allowNegative: true,
  }).values
  await unlessBuilt(root, { types }, async () => (await import('./build.ts')).buildPackage(types))
  writeCommit(root)
  if (!docs && !check) return
  const { page, missing, exportCount } = exportsPage(generated)
  const problems = manifestProblems(manifestIn(root))
  if (docs && problems.length === 0 && npmLockfileDifferences(root).length > 0)
    writeNpmLockfile(root)
  const outdated = npmLockfileDifferences(root).join(', ')
  if (outdated !== '')
    problems.push(`package-lock.json is out of date (${outdated}); run npm run package`)
  problems.push(...budgetProblems(pageSizes(join(generated, 'web'))))
  problems.push(...apiBudgetProblems(exportCount, readDeclarations(generated)))
  if (missing.length > 0) problems.push(`these exports have no doc comment: ${missing.join(', ')}`)
  const path = 'docs/reference/exports.md'
  if (docs) writeFileSync(join(root, path), page)
  else if (page !== readFileSync(join(root, path), 'utf8'))
    problems.push(`${path} is out of date; run npm run package and review the diff`)
  if (problems.length > 0) throw new Error(problems.join('\n'))
}

await main().catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
})
