/** Collects the license notices that must be distributed with the bundled code. */
import { existsSync, globSync, readFileSync, readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { libraryOf } from './libraries.ts'

export interface Library {
  readonly name: string
  readonly version: string
  /** An SPDX license expression. */
  readonly license: string
  /** The package URL, by which vulnerability scanners identify the library. */
  readonly purl: string
  readonly notices: readonly string[]
}

const readText = (file: string): string =>
  readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim()

export const npmPurl = (name: string, version: string): string =>
  `pkg:npm/${name.replace('@', '%40')}@${version}`

const readFilesNamed = (directory: string, pattern: RegExp): string[] =>
  readdirSync(directory, { withFileTypes: true })
    .filter(entry => !entry.isDirectory() && pattern.test(entry.name))
    .map(({ name }) => readText(join(directory, name)))
    .filter(text => text !== '')

const licenseFileName = /^(?:licen[cs]e|copying)/i

/** The bundler strips comments, which hold the only notice of code that a library has vendored. */
const copyrightComments = (file: string): string[] =>
  (readText(file).match(/^[ \t]*\/\*[^]*?\*\/|(?:^[ \t]*\/\/.*\n)+/gm) ?? [])
    .filter(comment => /\bcopyright\b|@license/i.test(comment))
    .map(comment => comment.replaceAll(/^[ \t]*(?:\/\/|\/\*+!?|\*(?!\/)) ?|\*\/$/gm, '').trim())

/** Returns the directories between a library's root and one of its files. */
const subdirectories = (library: string, file: string): string[] =>
  dirname(file).length > library.length
    ? [dirname(file), ...subdirectories(library, dirname(file))]
    : []

/** Unlike MIT and BSD, this license names no copyright holder, so one copy of its text suffices. */
const apacheNotice = "Apache License, Version 2.0. Its text is in Trimaran's LICENSE file."

/** Recognizes the terms of a license in a comment. */
const licenseTerms: Readonly<Record<string, RegExp>> = {
  'Apache-2.0': /Apache License, Version 2\.0/,
  'BSD-3-Clause': /Redistribution and use in source and binary forms/,
  MIT: /Permission is hereby granted/,
}

function describeNpmLibrary(directory: string, files: readonly string[]): Library {
  const { name, version, license } = JSON.parse(readText(join(directory, 'package.json'))) as {
    readonly name: string
    readonly version: string
    readonly license?: unknown
  }
  const advice = 'Add a rule for it to scripts/package/notices.ts, or do not bundle it.'
  if (typeof license !== 'string')
    throw new Error(`${name} ${version} declares no SPDX license. ${advice}`)
  const licenses = license.replaceAll(/[()]/g, '').split(' AND ')
  const licenseFiles = readFilesNamed(directory, licenseFileName)
  const nested = new Set(files.flatMap(file => subdirectories(directory, file)))
  const notices = [
    ...licenseFiles,
    ...(licenseFiles.length === 0 && licenses.includes('Apache-2.0') ? [apacheNotice] : []),
    ...readFilesNamed(directory, /^notice/i),
    ...[...nested].flatMap(each => readFilesNamed(each, licenseFileName)),
    ...files.flatMap(copyrightComments),
  ]
  const missing = licenses.find(id => !notices.some(text => licenseTerms[id]?.test(text)))
  if (licenseFiles.length === 0 && missing !== undefined)
    throw new Error(`${name} ${version} has no ${missing} notice in ${directory}. ${advice}`)
  return { name, version, license, purl: npmPurl(name, version), notices: [...new Set(notices)] }
}

/** The C++ libraries in the binaries of classic-level, whose package includes their sources. */
const linkedLibraries = [
  {
    name: 'LevelDB',
    licenseFile: 'deps/leveldb/*/LICENSE',
    header: 'deps/leveldb/*/include/leveldb/db.h',
    versionParts: /(?<=k(?:Major|Minor)Version = )\d+/g,
  },
  {
    name: 'Snappy',
    licenseFile: 'deps/snappy/*/COPYING',
    header: 'deps/snappy/linux/snappy-stubs-public.h',
    versionParts: /(?<=#define SNAPPY_(?:MAJOR|MINOR|PATCHLEVEL) )\d+/g,
  },
]

function describeClassicLevel(directory: string, modules: readonly string[]): Library[] {
  const find = (pattern: string): [string, ...string[]] => {
    const files = globSync(pattern, { cwd: directory }).map(file => join(directory, file))
    const [first, ...rest] = files.toSorted()
    if (first !== undefined) return [first, ...rest]
    throw new Error(`${directory} has no ${pattern}; update scripts/package/notices.ts`)
  }
  const linked = linkedLibraries.map(({ name, licenseFile, header, versionParts }) => {
    const version = readText(find(header)[0]).match(versionParts)?.join('.')
    if (version === undefined) throw new Error(`cannot find the version of ${name} in ${header}`)
    const purl = `pkg:github/google/${name.toLowerCase()}@${version}`
    return {
      name,
      version,
      license: 'BSD-3-Clause',
      purl,
      notices: find(licenseFile).map(readText),
    }
  })
  const macros = createRequire(join(directory, 'package.json')).resolve('napi-macros')
  const windowsPort = find('deps/leveldb/port-libuv/*.{cc,h}')
  return [
    describeNpmLibrary(directory, [...modules, ...windowsPort]),
    describeNpmLibrary(dirname(macros), []),
    ...linked,
  ]
}

/** Returns the libraries that the modules belong to. Throws if one has no license notice. */
export function describeLibraries(moduleIds: readonly string[]): Library[] {
  const libraries = new Map<string, Library>()
  for (const [directory, ids] of Map.groupBy(new Set(moduleIds.toSorted()), libraryOf)) {
    if (directory === null) continue
    // The bundler's virtual modules have no file.
    const files = ids.filter(id => existsSync(id))
    const found = /[\\/]classic-level$/.test(directory)
      ? describeClassicLevel(directory, files)
      : [describeNpmLibrary(directory, files)]
    for (const library of found) {
      const notices = new Set([...(libraries.get(library.purl)?.notices ?? []), ...library.notices])
      libraries.set(library.purl, { ...library, notices: [...notices] })
    }
  }
  return [...libraries.values()].toSorted((a, b) => (a.purl < b.purl ? -1 : 1))
}

export function formatNotices(libraries: readonly Library[]): string {
  const sections = [...Map.groupBy(libraries, ({ notices }) => notices.join('\n\n---\n\n'))].map(
    ([text, group]) =>
      `${group.map(({ name, version }) => `## ${name} ${version}\n`).join('')}\n${text}\n`,
  )
  return ['# Libraries in this package, and their licenses\n', ...sections].join('\n')
}
