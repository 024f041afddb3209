/**
 * Most libraries are bundled, including LevelDB's binaries, so that processes start faster and
 * installation needs no scripts, which pnpm blocks. Native codecs remain dependencies, because npm
 * then installs only the binary for the current platform.
 */
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { root } from './entries.ts'

export const dependencies: readonly string[] = ['@node-rs/crc32', 'lz4-napi', 'snappy']

/** The test kit uses the user's own test runner. */
const runners = ['vitest', '@jest/globals']

/**
 * gRPC loads the first only for services that nodes do not use; jks-js loads the second only on
 * Node 10.
 */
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

/** Writes the bundled libraries' licenses, which must be distributed with their code. */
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
  const body = [...Map.groupBy(notices, ([, text]) => text)]
    .map(([text, group]) => `${group.map(([name]) => `## ${name}\n`).join('')}\n${text}\n`)
    .join('\n')
  writeFileSync(
    join(directory, 'LICENSES.txt'),
    `# Libraries in this package, and their licenses\n\n${body}`,
  )
}
