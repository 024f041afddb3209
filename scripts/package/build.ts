/**
 * Builds the `trimaran` package into `generated/`, which git ignores. Launchers written by
 * `trimaran scripts` contain that folder name, so it must not change. The build also runs on users'
 * machines, after a plain `npm install` of the root manifest.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { bundleCode } from './bundle.ts'
import { toEntryFileName, generated, publicEntries, root } from './entries.ts'
import { copyLevelBinaries, writeLicenses } from './libraries.ts'
import { buildPage } from './page.ts'
import { bundleTypes, writeCommonJsTypes } from './types.ts'

const commonJs = (file: string): string =>
  `'use strict'\n\nmodule.exports = require('./outside.cjs').outside('./${file}.js')\n`

export async function buildPackage(): Promise<void> {
  linkWorkspace()
  emitDeclarations()
  rmSync(generated, { recursive: true, force: true })
  const chunks = await bundleCode(generated)
  await bundleTypes(generated)
  copyLevelBinaries(generated)
  const page = await buildPage()
  mkdirSync(join(generated, 'web'))
  for (const [name, content] of page.files) writeFileSync(join(generated, 'web', name), content)
  writeLicenses(
    generated,
    [...chunks, page].flatMap(({ moduleIds }) => moduleIds),
  )
  for (const subpath of publicEntries().keys()) {
    const file = toEntryFileName(subpath)
    const entry = chunks.find(chunk => chunk.isEntry && chunk.name === file)
    if (entry === undefined) throw new Error(`${subpath} has no module in the package`)
    writeFileSync(join(generated, `${file}.cjs`), commonJs(file))
    writeCommonJsTypes(generated, entry)
  }
  cpSync(join(import.meta.dirname, 'static'), generated, { recursive: true })
}

/** Links the packages for module resolution, because npm does not support pnpm's workspace. */
function linkWorkspace(): void {
  const modules = join(root, 'packages/node_modules')
  const links = join(modules, '@trimaran')
  rmSync(modules, { recursive: true, force: true })
  mkdirSync(links, { recursive: true })
  const manifests = globSync('*/package.json', { cwd: join(root, 'packages') })
  for (const name of manifests.map(file => dirname(file)))
    symlinkSync(join('../..', name), join(links, name), 'junction')
  // Tests import the public API by its published name.
  symlinkSync('../trimaran', join(modules, 'trimaran'), 'junction')
}

/**
 * Types are not checked here: npm ignores the lock file, and a newer library's types must not fail
 * an installation.
 */
function emitDeclarations(): void {
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [tsc, '--build', 'packages', '--noCheck'],
    { cwd: root, encoding: 'utf8' },
  )
  if (status !== 0) throw new Error(`tsc failed:\n${stdout}${stderr}`)
}
