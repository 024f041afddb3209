/**
 * Derives package-lock.json from pnpm-lock.yaml. With it, npm bundles the library versions that
 * were tested, and skips dependency resolution. Yarn 2 and later also need it: they choose the
 * package manager of a git dependency by its lockfile, and cannot run pnpm.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { type Manifest, manifestIn } from './manifest.ts'
import { runNpm } from './npm.ts'

const fileName = 'package-lock.json'

/** Maps each `name@version` in pnpm's lockfile to its version. */
function pnpmVersions(root: string): Map<string, string> {
  const yaml = readFileSync(join(root, 'pnpm-lock.yaml'), 'utf8')
  const rows = [...yaml.matchAll(/^ {2}'?([^\s'(]+@(\d[^\s'(]*))'?:$/gm)]
  return new Map(rows.map(([, id = '', version = '']) => [id, version]))
}

/** Returns the manifest fields and packages in which npm's lockfile is out of date. */
export function npmLockfileDifferences(root: string): string[] {
  if (!existsSync(join(root, fileName))) return ['all packages']
  const { packages } = JSON.parse(readFileSync(join(root, fileName), 'utf8')) as {
    readonly packages: Readonly<Record<string, Manifest>>
  }
  const { '': locked, ...libraries } = packages
  const manifest = manifestIn(root)
  const versions = pnpmVersions(root)
  const fields = ['version', 'dependencies', 'devDependencies', 'optionalDependencies'] as const
  return [
    ...fields.filter(field => !isDeepStrictEqual(locked?.[field], manifest[field])),
    ...Object.entries(libraries)
      .map(([path, { version }]) => `${path.replace(/.*node_modules\//, '')}@${version}`)
      .filter(id => !versions.has(id)),
  ]
}

export function writeNpmLockfile(root: string): void {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-lockfile-'))
  try {
    // An override named `name@version` applies to every range that includes that version.
    const overrides = Object.fromEntries([...pnpmVersions(root)].toReversed())
    const manifest = { ...manifestIn(root), scripts: {}, overrides }
    writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest, null, 2))
    const args = ['install', '--package-lock-only', '--save', '--omit-lockfile-registry-resolved']
    if (runNpm(args, directory) !== 0) throw new Error(`cannot update ${fileName}`)
    cpSync(join(directory, fileName), join(root, fileName))
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
