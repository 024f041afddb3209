/**
 * Runs `npm audit` on the exact library versions that the package bundles or depends on. A user's
 * own audit cannot see the bundled ones. Arguments are passed on to npm.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generated, root } from './package/entries.ts'
import { manifestIn } from './package/manifest.ts'

execFileSync(process.execPath, [join(root, 'scripts/package/main.ts')], { stdio: 'inherit' })
const notices = readFileSync(join(generated, 'LICENSES.txt'), 'utf8')
const bundled = [...notices.matchAll(/^## (\S+) (\d+\.\d+\.\d+\S*)$/gm)].map(match =>
  match.slice(1),
)
if (bundled.length === 0) throw new Error('generated/LICENSES.txt lists no libraries')

// Each library gets an alias, because the bundle can contain several versions of one.
const libraries = [...bundled, ...Object.entries(manifestIn(root).dependencies ?? {})].map(
  ([name = '', version = '']) => ({ alias: `${name}-${version}`, name, version }),
)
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
  process.exitCode = spawnSync('npm', args, { cwd, stdio: 'inherit' }).status ?? 1
} finally {
  rmSync(cwd, { recursive: true, force: true })
}
