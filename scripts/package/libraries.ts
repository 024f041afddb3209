/**
 * Libraries that are part of the package. All of it is JavaScript, but for LevelDB: its binaries are taken along, so that
 * nothing is built or downloaded when the package is installed. Native codecs stay dependencies, since npm picks the one binary
 * that a machine needs.
 */
import { copyFileSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type { Plugin } from 'rolldown'
import { root } from './entries.ts'

export const dependencies = ['@node-rs/crc32', 'lz4-napi', 'snappy'] as const

/** The test kit takes the runner that its user has. */
const runners = ['vitest', '@jest/globals']

/** gRPC loads this only for services that no node has. */
const neverLoaded = ['@grpc/proto-loader']

const isLibrary = (id: string, names: readonly string[]): boolean =>
  names.some(name => id === name || id.startsWith(`${name}/`))

export const isExternal = (id: string): boolean =>
  id.startsWith('node:') || isLibrary(id, [...dependencies, ...runners, ...neverLoaded])

/** Maps each platform, named by `process.platform` and `process.arch`, to its binary of classic-level. */
const binaries = {
  'linux-x64': 'linux-x64/classic-level.node',
  'linux-x64-musl': 'linux-x64/classic-level.musl.node',
  'linux-arm64': 'linux-arm64/classic-level.armv8.node',
  'darwin-x64': 'darwin-x64+arm64/classic-level.node',
  'win32-x64': 'win32-x64/classic-level.node',
} as const

/** The Mac's binary is for both of its processors. */
const loadBinary = `const { arch, platform } = process
const name = platform === 'darwin' ? 'darwin-x64' : platform + '-' + arch
const load = file => require('./level/' + file + '.node')
try {
  module.exports = load(name)
} catch (error) {
  try {
    module.exports = load(name + '-musl')
  } catch {
    throw new Error('There is no LevelDB for ' + platform + '-' + arch + ' in this package, so nodes cannot keep data on a disk here.', { cause: error })
  }
}
`

export const levelBinary: Plugin = {
  name: 'level-binary',
  load(id) {
    return /classic-level[\\/]binding\.js$/.test(id) ? loadBinary : null
  },
}

export function copyLevelBinaries(directory: string): void {
  const server = createRequire(join(root, 'packages/server/package.json'))
  const level = createRequire(server.resolve('level'))
  const prebuilds = join(dirname(level.resolve('classic-level')), 'prebuilds')
  mkdirSync(join(directory, 'level'), { recursive: true })
  for (const [name, file] of Object.entries(binaries))
    copyFileSync(join(prebuilds, file), join(directory, 'level', `${name}.node`))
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
    join(directory, 'LIBRARIES.md'),
    `# Libraries in this package, and their licenses\n\n${body}`,
  )
}
