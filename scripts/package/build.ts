/**
 * Builds the `trimaran` package into `generated/`, which git ignores. Launchers written by
 * `trimaran scripts` contain that folder name, so it must not change. The build also runs on users'
 * machines, after a plain `npm install` of the root manifest.
 */
import { execFile } from 'node:child_process'
import { cpSync, globSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { bundleCode } from './bundle.ts'
import { toEntryFileName, generated, publicEntries, root } from './entries.ts'
import { copyLevelBinaries } from './libraries.ts'
import { manifestIn } from './manifest.ts'
import { describeLibraries, formatNotices } from './notices.ts'
import { buildPage } from './page.ts'
import { buildSbom, sbomFileName } from './sbom.ts'
import { bundleTypes, writeCommonJsTypes } from './types.ts'

const commonJs = (file: string): string =>
  `'use strict'\n\nmodule.exports = require('./outside.cjs').outside('./${file}.js')\n`

export async function buildPackage(hasTypes: boolean): Promise<void> {
  linkWorkspace()
  rmSync(generated, { recursive: true, force: true })
  const [, chunks] = await Promise.all([
    hasTypes ? emitDeclarations() : Promise.resolve(),
    bundleCode(generated),
  ])
  if (hasTypes) await bundleTypes(generated)
  copyLevelBinaries(generated)
  const page = await buildPage()
  mkdirSync(join(generated, 'web'))
  for (const [name, content] of page.files) writeFileSync(join(generated, 'web', name), content)
  const libraries = describeLibraries([...chunks, page].flatMap(({ moduleIds }) => moduleIds))
  writeFileSync(join(generated, 'LICENSES.txt'), formatNotices(libraries))
  writeFileSync(
    join(generated, sbomFileName),
    JSON.stringify(buildSbom(manifestIn(root), libraries)),
  )
  // Its imports resolve only after `linkWorkspace`.
  const { buildJsonSchema } = await import('../../packages/admin/src/declarative/json-schema.ts')
  writeFileSync(join(generated, 'cluster.schema.json'), JSON.stringify(buildJsonSchema()))
  for (const subpath of publicEntries().keys()) {
    const file = toEntryFileName(subpath)
    const entry = chunks.find(chunk => chunk.isEntry && chunk.name === file)
    if (entry === undefined) throw new Error(`${subpath} has no module in the package`)
    writeFileSync(join(generated, `${file}.cjs`), commonJs(file))
    if (hasTypes) writeCommonJsTypes(generated, entry)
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

/** Covers only the packages that the public API depends on. `npm run check` checks the types. */
function emitDeclarations(): Promise<void> {
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const args = [tsc, '--build', 'packages/trimaran', '--noCheck']
  // The compiler is written in Go, and by default spends much of its time on garbage collection.
  const env = { GOGC: '400', GOMEMLIMIT: '1GiB', ...process.env }
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, { cwd: root, env }, (error, stdout) => {
      if (error === null) resolve()
      else reject(new Error(`tsc failed:\n${stdout}${error.message}`))
    })
  })
}
