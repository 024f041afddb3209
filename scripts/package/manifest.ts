/**
 * The root manifest is that of the package `trimaran`, since npm installs a git URL from there. npm knows neither
 * catalogs nor workspaces, so that manifest repeats what the workspace says. This module finds what differs.
 */
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { join } from 'node:path'
import { cli, exportOf, publicEntries, root } from './entries.ts'
import { dependencies } from './libraries.ts'

interface Manifest {
  readonly version: string
  readonly scripts?: Readonly<Record<string, string>>
  readonly exports?: Readonly<Record<string, unknown>>
  readonly dependencies?: Readonly<Record<string, string>>
}

const manifestIn = (directory: string): Manifest =>
  JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest

/** Returns the libraries that are not bundled, with their versions from the catalog. */
function neededDependencies(): Record<string, string | undefined> {
  const catalog = catalogOf(readFileSync(join(root, 'pnpm-workspace.yaml'), 'utf8'))
  return Object.fromEntries(dependencies.map(name => [name, catalog.get(name)]))
}

const catalogOf = (yaml: string): ReadonlyMap<string, string> =>
  new Map(
    [...yaml.matchAll(/^ {2}'?([^\s':]+)'?: (\d\S*)$/gm)].map(([, name = '', version = '']) => [
      name,
      version,
    ]),
  )

/** npm builds a package that has one of these scripts, and installs everything that its development needs. */
const buildScripts = ['build', 'install', 'postinstall', 'preinstall', 'prepack', 'prepare']

export function manifestProblems(): string[] {
  const manifest = manifestIn(root)
  const problems: string[] = []
  const compare = (key: 'dependencies' | 'exports' | 'version', wanted: unknown): void => {
    if (isDeepStrictEqual(manifest[key], wanted)) return
    problems.push(`"${key}" must be ${JSON.stringify(wanted, null, 2)}`)
  }
  compare('version', manifestIn(cli).version)
  compare('dependencies', neededDependencies())
  compare('exports', {
    ...Object.fromEntries([...publicEntries().keys()].map(path => [path, exportOf(path)])),
    './package.json': './package.json',
  })
  const building = buildScripts.filter(name => manifest.scripts?.[name] !== undefined)
  if (building.length > 0) problems.push(`with a script "${building[0]}" npm builds a git URL`)
  return problems
}
