/**
 * Builds the package `trimaran` into `generated/`, which is committed: a git URL of this repository is installed as it stands,
 * since nobody who uses it has a compiler.
 *
 *   node scripts/package/main.ts           writes generated/
 *   node scripts/package/main.ts --check   fails if generated/ is not what the sources give
 *   node scripts/package/main.ts --pack    writes trimaran-VERSION.tgz, with source maps
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { bundleCode } from './bundle.ts'
import { fileOf, publicEntries, root } from './entries.ts'
import { exportsPage } from './exports-page.ts'
import { copyLevelBinaries, writeLicenses } from './libraries.ts'
import { manifestProblems } from './manifest.ts'
import { bundleTypes, writeCommonJsTypes } from './types.ts'

const generated = join(root, 'generated')
const exportsFile = join(root, 'docs/exports.md')
const bin = join(root, 'node_modules/.bin')

const commonJs = (file: string): string =>
  `'use strict'\n\nmodule.exports = require('./outside.cjs').outside('./${file}.js')\n`

/** Resolves with the page of all exports. */
async function build(directory: string): Promise<string> {
  rmSync(directory, { recursive: true, force: true })
  const chunks = await bundleCode(directory)
  await bundleTypes(directory)
  copyLevelBinaries(directory)
  writeLicenses(
    directory,
    chunks.flatMap(({ moduleIds }) => moduleIds),
  )
  for (const subpath of publicEntries().keys()) {
    const file = fileOf(subpath)
    const entry = chunks.find(chunk => chunk.isEntry && chunk.name === file)
    if (entry === undefined) throw new Error(`${subpath} has no module in the package`)
    writeFileSync(join(directory, `${file}.cjs`), commonJs(file))
    writeCommonJsTypes(directory, entry)
  }
  cpSync(join(import.meta.dirname, 'static'), directory, { recursive: true })
  const { page, missing } = exportsPage(directory)
  if (missing.length > 0) throw new Error(`these exports have no docstring: ${missing.join(', ')}`)
  return page
}

function textOf(path: string): string | null {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return null
  }
}

/** Returns the files that differ or exist on one side only, except source maps, which are not committed. */
function differences(one: string, other: string): string[] {
  const filesOf = (directory: string): string[] =>
    globSync('**/*', { cwd: directory, withFileTypes: true })
      .filter(entry => entry.isFile() && !entry.name.endsWith('.map'))
      .map(entry => join(entry.parentPath, entry.name).slice(directory.length + 1))
  return [...new Set([...filesOf(one), ...filesOf(other)])]
    .filter(file => textOf(join(one, file)) !== textOf(join(other, file)))
    .toSorted()
}

async function check(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-package-'))
  try {
    const page = await build(directory)
    const stale = differences(directory, generated).map(file => `generated/${file}`)
    if (page !== textOf(exportsFile)) stale.push('docs/exports.md')
    if (stale.length > 0)
      throw new Error(
        `this is not what the sources give: ${stale.join(', ')}\nWrite it anew with: npm run package`,
      )
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

async function main(flags: readonly string[]): Promise<void> {
  const problems = manifestProblems()
  if (problems.length > 0) throw new Error(`package.json: ${problems.join('\npackage.json: ')}`)
  const types = spawnSync(join(bin, 'tsc'), ['-b', 'packages'], { cwd: root, encoding: 'utf8' })
  if (types.status !== 0) throw new Error(types.stdout)
  if (flags.includes('--check')) return check()
  writeFileSync(exportsFile, await build(generated))
  if (!flags.includes('--pack')) return
  const packed = execFileSync('npm', ['pack', '--silent'], { cwd: root, encoding: 'utf8' })
  process.stdout.write(`${join(root, packed.trim())}\n`)
}

await main(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
})
