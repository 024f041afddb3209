/**
 * Most libraries are bundled into the package, LevelDB with its binaries: a process starts sooner, and an installation
 * runs no script, which pnpm would refuse. Native codecs stay dependencies, since npm picks the one binary that a
 * machine needs.
 */
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { root } from './entries.ts'

export const dependencies: readonly string[] = ['@node-rs/crc32', 'lz4-napi', 'snappy']

/** The test kit takes the runner that its user has. */
const runners = ['vitest', '@jest/globals']

/** gRPC loads the first only for services that no node has, and jks-js the second only on Node 10. */
const neverLoaded = ['@grpc/proto-loader', 'node-rsa']

const isLibrary = (id: string, names: readonly string[]): boolean =>
  names.some(name => id === name || id.startsWith(`${name}/`))

export const isExternal = (id: string): boolean =>
  id.startsWith('node:') || isLibrary(id, [...dependencies, ...runners, ...neverLoaded])

export function copyLevelBinaries(directory: string): void {
  const level = createRequire(createRequire(join(root, 'package.json')).resolve('level'))
  const prebuilds = join(dirname(level.resolve('classic-level')), 'prebuilds')
  cpSync(prebuilds, join(directory, 'prebuilds'), { recursive: true })
}

/** Returns the directory of the library that a module belongs to, or null if the module is ours. */
export const libraryOf = (id: string): string | null =>
  /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+)[\\/]/.exec(id)?.[1] ?? null

/** Writes the licenses of the libraries, which ask that their text goes where the code goes. */
export function writeLicenses(directory: string, moduleIds: readonly string[]): void {
  const texts = new Map<string, string>()
  for (const library of new Set(moduleIds.map(libraryOf))) {
    if (library === null) continue
    const { name, version, license } = JSON.parse(
      readFileSync(join(library, 'package.json'), 'utf8'),
    ) as { readonly name: string; readonly version: string; readonly license: string }
    const file = readdirSync(library).find(each => /^licen[cs]e/i.test(each))
    const text = file === undefined ? license : readFileSync(join(library, file), 'utf8').trim()
    texts.set(`${name} ${version}`, text)
  }
  const notices = [...texts].toSorted(([a], [b]) => (a < b ? -1 : 1))
  const body = notices.map(([name, text]) => `## ${name}\n\n${text}\n`).join('\n')
  writeFileSync(
    join(directory, 'LICENSES.txt'),
    `# Libraries in this package, and their licenses\n\n${body}`,
  )
}
