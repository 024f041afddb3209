/**
 * Derives which files depend on which from their string literals. That finds imports, worker
 * threads, spawned scripts, test data and manual pages alike. A false match only runs more tests.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { declaredInputs } from './rules.ts'

export const isCode = (file: string): boolean => /\.(tsx?|[cm]?js|mts)$/.test(file)
export const isProduct = (file: string): boolean => /^packages\/[^/]+\/(src|bin)\//.test(file)

/** A placeholder of a template literal becomes this character, which matches any text. */
const placeholder = '%'
const isGlob = (path: string): boolean => /[*{%]/.test(path)

function globPattern(glob: string): RegExp {
  const source = glob
    .replaceAll('.', '\\.')
    .replaceAll(/\{([^{}]*)\}/g, (_, list: string) => `(${list.replaceAll(',', '|')})`)
    .replaceAll(/[{}]/g, '\\$&')
    .replaceAll(/\*\*\/?/g, placeholder)
    .replaceAll('*', '[^/]*')
    .replaceAll(placeholder, '.*')
  return new RegExp(`^${source}$`)
}

/** Type imports are left to the type check. A word without a slash or a dot must be in a path. */
function pathsIn(code: string): Set<string> {
  const lines = code
    .replaceAll(/^(?:import|export) type (?:\{[^}]*\}|\w+|\*[^']*)\s+from '.*/gm, '')
    .replaceAll(/siblingModuleUrl\(import\.meta, '([\w-]+)'/g, "'./$1.ts'")
    .split('\n')
    .filter(line => !/^\s*(\/\/|\/?\*)/.test(line))
  const found = new Set<string>()
  for (const line of lines) {
    const buildsPath = /\b(join|URL)\(/.test(line)
    for (const [literal] of line.matchAll(/'[^']*'|"[^"]*"|`[^`]*`/g)) {
      const words = literal.replaceAll(/\$\{[^}]*\}/g, placeholder).match(/[\w@./*{},%-]+/g) ?? []
      for (const word of words)
        if (buildsPath || /[./]/.test(word) || (literal === "'trimaran'" && /\bfrom\b/.test(line)))
          found.add(word.replace(/^%\//, ''))
    }
  }
  return found
}

function addTo(map: Map<string, string[]>, key: string, value: string): void {
  const values = map.get(key)
  if (values === undefined) map.set(key, [value])
  else values.push(value)
}

function reachable(starts: readonly string[], next: (file: string) => readonly string[]) {
  const found = new Set(starts)
  for (const file of found) for (const each of next(file)) found.add(each)
  return found
}

export class Dependencies {
  readonly #root: string
  readonly #files: ReadonlySet<string>
  readonly #byFolder = new Map<string, string[]>()
  readonly #texts = new Map<string, string>()
  readonly #loads = new Map<string, string[]>()
  readonly #loadedBy = new Map<string, string[]>()
  /** A reader depends on the text of a file, but not on what that file imports. */
  readonly #readBy = new Map<string, string[]>()

  /** `files` includes deleted files, so that the references left to them are found. */
  constructor(root: string, files: readonly string[]) {
    this.#root = root
    this.#files = new Set(files)
    for (const file of this.#files)
      for (let folder = posix.dirname(file); folder !== '.'; folder = posix.dirname(folder))
        addTo(this.#byFolder, folder, file)
    for (const file of files.filter(isCode))
      for (const path of pathsIn(this.textOf(file))) this.#addReference(file, path)
    for (const { readers, inputs } of declaredInputs) {
      const read = files.filter(file => inputs.test(file))
      for (const reader of files.filter(file => readers.test(file)))
        for (const file of read) addTo(this.#readBy, file, reader)
    }
  }

  textOf(file: string): string {
    const path = join(this.#root, file)
    const text = this.#texts.get(file) ?? (existsSync(path) ? readFileSync(path, 'utf8') : '')
    this.#texts.set(file, text)
    return text
  }

  filesIn(folder: string): readonly string[] {
    return this.#byFolder.get(folder) ?? []
  }

  isLoaded(file: string): boolean {
    return this.#loadedBy.has(file)
  }

  /** Returns the files, and all that read or load them, directly or not. */
  dependentsOf(files: readonly string[]): Set<string> {
    const readers = files.flatMap(file => this.#readBy.get(file) ?? [])
    return reachable([...files, ...readers], file => this.#loadedBy.get(file) ?? [])
  }

  /** Returns the test and the code that it loads, apart from the product and the test runner. */
  testCodeOf(test: string): string[] {
    const isTestCode = (file: string) => !isProduct(file) && !/^scripts\/(ci|tiers)\//.test(file)
    const next = (file: string) => (this.#loads.get(file) ?? []).filter(isTestCode)
    return [...reachable([test], next)].filter(isCode)
  }

  #addReference(file: string, path: string): void {
    const exported = this.#resolveExport(path)
    if (exported !== null) return this.#addLoad(file, exported)
    const folder = posix.dirname(file)
    // The product's messages name pages of the manual, which it does not read.
    if (isProduct(file) && !path.startsWith('.')) return
    const bases = [folder, '.']
    if (path.endsWith('.md')) bases.push('docs')
    if (path.includes('/src/')) bases.push('packages')
    for (const base of bases) {
      const target = posix.join(base, path).replace(/\/$/, '')
      if (this.#files.has(target)) this.#addLoad(file, target)
      else if (!isProduct(file))
        for (const each of this.#expand(file, path, target)) addTo(this.#readBy, each, file)
    }
  }

  #addLoad(file: string, target: string): void {
    addTo(this.#loads, file, target)
    addTo(this.#loadedBy, target, file)
  }

  /** `packages` and the folders above the file only serve as the base of other paths. */
  #expand(file: string, path: string, target: string): readonly string[] {
    if (target === 'packages' || file.startsWith(`${target}/`)) return []
    if (!isGlob(target)) return this.filesIn(target)
    if (!/[a-z]/i.test(path)) return []
    const segments = target.split('/')
    const candidates = this.filesIn(segments.slice(0, segments.findIndex(isGlob)).join('/'))
    const pattern = globPattern(target)
    return candidates.filter(each => pattern.test(each))
  }

  #resolveExport(specifier: string): string | null {
    const match = /^(?:@trimaran\/([a-z-]+)|trimaran)(\/.*)?$/.exec(specifier)
    if (match === null) return null
    const [, name = 'trimaran', subpath = ''] = match
    if (name === 'test-support') return `test-support/src${subpath}.ts`
    const { exports } = JSON.parse(this.textOf(`packages/${name}/package.json`) || '{}') as {
      exports?: Record<string, string>
    }
    const target = exports?.[`.${subpath}`]
    return target === undefined ? null : posix.join('packages', name, target)
  }
}
