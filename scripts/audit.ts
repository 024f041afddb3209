/**
 * Runs `npm audit` on the exact library versions that the package bundles or depends on. A user's
 * own audit cannot see the bundled ones. Arguments are passed on to npm.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generated, root } from './package/entries.ts'
import { runNpm } from './package/npm.ts'
import { type Sbom, sbomFileName } from './package/sbom.ts'

execFileSync(process.execPath, [join(root, 'scripts/package/main.ts')], { stdio: 'inherit' })
const { components } = JSON.parse(readFileSync(join(generated, sbomFileName), 'utf8')) as Sbom

// Each library gets an alias, because the bundle can contain several versions of one.
const libraries = components
  .filter(({ purl }) => purl.startsWith('pkg:npm/'))
  .map(({ name, version }) => ({ alias: `${name}-${version}`, name, version }))
const manifest = {
  dependencies: Object.fromEntries(
    libraries.map(({ alias, name, version }) => [alias, `npm:${name}@${version}`]),
  ),
}
const installed = libraries.map(({ alias, ...library }) => [`node_modules/${alias}`, library])
const lockfile = {
  lockfileVersion: 3,
  packages: { '': manifest, ...Object.fromEntries(installed) },
}

const cwd = mkdtempSync(join(tmpdir(), 'trimaran-audit-'))
try {
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest))
  writeFileSync(join(cwd, 'package-lock.json'), JSON.stringify(lockfile))
  process.stdout.write(`Auditing ${libraries.length} libraries\n`)
  const args = ['audit', '--package-lock-only', ...process.argv.slice(2)]
  process.exitCode = runNpm(args, cwd)
} finally {
  rmSync(cwd, { recursive: true, force: true })
}
