/**
 * Lists the entries of the package: its public subpaths, and modules that run in their own process
 * or thread.
 */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export const root = join(import.meta.dirname, '../..')
export const generated = join(root, 'generated')
export const publicPackage = join(root, 'packages/trimaran')

interface Manifest {
  readonly version: string
  readonly exports: Readonly<Record<string, string>>
}

/** Maps each subpath of the package (`.`, `./client`) to its source file. */
export const publicEntries = (): ReadonlyMap<string, string> => {
  const { exports } = JSON.parse(
    readFileSync(join(publicPackage, 'package.json'), 'utf8'),
  ) as Manifest
  return new Map(
    Object.entries(exports).map(([subpath, file]) => [subpath, join(publicPackage, file)]),
  )
}

/** Returns the base file name of a subpath: `./vitest/setup` gives `vitest-setup`. */
export const toEntryFileName = (subpath: string): string =>
  subpath === '.' ? 'index' : subpath.slice('./'.length).replaceAll('/', '-')

/** Finds the CLI, and the modules that are started by path with `siblingModuleUrl`. */
function findProcesses(): ReadonlyMap<string, string> {
  const found = new Map([
    ['main', join(root, 'packages/cli/src/main.ts')],
    // static/jest.cjs loads this one.
    ['jest-tests', join(root, 'packages/testkit/src/runners/jest-tests.ts')],
    // The help of `trimaran chaos run` loads this one.
    ['chaos-scenarios', join(root, 'packages/chaos/src/scenarios/index.ts')],
  ])
  // The root stays out of the pattern, because its path may contain brackets or braces.
  for (const path of globSync('packages/*/src/**/*.ts', { cwd: root })) {
    const file = join(root, path)
    const text = readFileSync(file, 'utf8')
    for (const [, name = ''] of text.matchAll(
      /siblingModuleUrl\(\s*import\.meta,\s*'([a-z\d-]+)'/g,
    ))
      found.set(name, join(dirname(file), `${name}.ts`))
  }
  return found
}

export const processEntries = findProcesses()

/** Returns a subpath's conditional export for the root manifest. */
export const buildConditionalExport = (subpath: string): object => {
  const file = `./generated/${toEntryFileName(subpath)}`
  return {
    import: { types: `${file}.d.ts`, default: `${file}.js` },
    require: { types: `${file}.d.cts`, default: `${file}.cjs` },
  }
}
