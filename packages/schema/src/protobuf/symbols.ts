/** The names that a set of files defines, and Protobuf's rules for resolving them. */
import type { FileDescriptorProto } from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { qualify, scopesOf } from './descriptors.ts'
import { nameLengthMax } from './limits.ts'

export type SymbolKind = 'package' | 'message' | 'enum' | 'extension' | 'service'

export interface Definition {
  readonly fullName: string
  kind: SymbolKind
  readonly parent: Definition | null
  children: Map<string, Definition> | null
  /** Many files can share a package, and one file can be imported under several paths. */
  readonly files: string[]
}

/** Finds a definition of one of the kinds. `scope` is the full name of a package or message. */
export type Resolve = (
  name: string,
  scope: string,
  kinds: readonly SymbolKind[],
) => Definition | undefined

function descend(from: Definition, parts: readonly string[]): Definition | undefined {
  let found: Definition | undefined = from
  for (const part of parts) {
    found = found.children?.get(part)
    if (found === undefined) break
  }
  return found
}

export class SymbolTable {
  readonly #root: Definition = {
    fullName: '',
    kind: 'package',
    parent: null,
    children: null,
    files: [],
  }
  readonly #byFullName = new Map<string, Definition>()

  /** The file must not redefine a name from one of `exclusiveFiles`. */
  add(file: FileDescriptorProto, exclusiveFiles: ReadonlySet<string>): void {
    const define = (scope: string, name: string, kind: SymbolKind): string => {
      const definition = this.#findOrCreate(scope, name)
      const other = definition.files.find(each => each !== file.name && exclusiveFiles.has(each))
      if (other !== undefined && (kind !== 'package' || definition.kind !== 'package'))
        throw new SchemaError(`${definition.fullName} is already defined in ${other}`)
      definition.kind = kind
      if (definition.files.at(-1) !== file.name) definition.files.push(file.name)
      return definition.fullName
    }
    if (file.package !== '')
      file.package.split('.').reduce((scope, name) => define(scope, name, 'package'), '')
    for (const { name } of file.service) define(file.package, name, 'service')
    for (const scope of scopesOf(file)) {
      for (const { name } of scope.owner.extension) define(scope.name, name, 'extension')
      for (const { name } of scope.enums) define(scope.name, name, 'enum')
      for (const { name } of scope.messages) define(scope.name, name, 'message')
    }
  }

  /**
   * Resolves as `protoc` does: the innermost scope that defines the first part of a name must
   * define all of it. Unless `isStrict`, the search continues in outer scopes and in all files.
   */
  resolver(visibleFiles: ReadonlySet<string>, isStrict: boolean): Resolve {
    const visibility = new Map<Definition, boolean>()
    const isVisible = (definition: Definition | undefined): definition is Definition => {
      if (definition === undefined) return false
      const result = visibility.get(definition) ?? definition.files.some(f => visibleFiles.has(f))
      visibility.set(definition, result)
      return result
    }
    return (name, scopeName, kinds) => {
      const isAbsolute = name.startsWith('.')
      const [first = '', ...rest] = name.slice(isAbsolute ? 1 : 0).split('.')
      let scope: Definition | null = this.#scope(isAbsolute ? '' : scopeName)
      let fallback: Definition | undefined
      for (; scope !== null; scope = scope.parent) {
        const start = scope.children?.get(first)
        const found = start && descend(start, rest)
        if (found !== undefined && kinds.includes(found.kind)) {
          if (isVisible(found)) return found
          fallback ??= found
        }
        if (isStrict && rest.length > 0 && isVisible(start) && start.kind !== 'extension') break
      }
      return isStrict ? undefined : fallback
    }
  }

  #scope(fullName: string): Definition {
    return this.#byFullName.get(fullName) ?? this.#root
  }

  #findOrCreate(scope: string, name: string): Definition {
    const fullName = qualify(scope, name)
    if (fullName.length > nameLengthMax)
      throw new SchemaError(
        `the full name of ${name.slice(0, 40)} is longer than ${nameLengthMax} characters`,
      )
    const existing = this.#byFullName.get(fullName)
    if (existing !== undefined) return existing
    const parent = this.#scope(scope)
    const created: Definition = { fullName, kind: 'package', parent, children: null, files: [] }
    parent.children = (parent.children ?? new Map<string, Definition>()).set(name, created)
    this.#byFullName.set(fullName, created)
    return created
  }
}
