/** Parses the bundled declaration files, and resolves names across their chunks. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseSync } from 'rolldown/utils'

/** The part of an ESTree node that is needed to walk it. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [property: string]: unknown
}

/** A top-level name. It has several statements if it is overloaded, or both a type and a value. */
export interface Declaration {
  readonly module: DeclarationModule
  /** The name in the sources, without the suffix that the bundler adds to avoid collisions. */
  readonly name: string
  readonly statements: SyntaxNode[]
}

/** A name that comes from another package, such as `expect` from `vitest`. */
export interface ExternalName {
  readonly name: string
  readonly from: string
}

export type Target = Declaration | ExternalName

export const nameOf = (node: unknown): string => (node as { name: string }).name
const withoutSuffix = (name: string): string => name.replace(/\$\d+$/, '')

export class DeclarationModule {
  readonly text: string
  readonly comments: readonly { readonly start: number; readonly end: number }[]
  readonly #load: (file: string) => DeclarationModule
  readonly #declared = new Map<string, Declaration>()
  readonly #imported = new Map<string, ExternalName>()
  /** Maps each exported name to its local name. */
  readonly #exported = new Map<string, string>()

  constructor(path: string, load: (file: string) => DeclarationModule) {
    this.text = readFileSync(path, 'utf8')
    this.#load = load
    const { program, comments, errors } = parseSync(path, this.text)
    if (errors.length > 0) throw new Error(`cannot parse ${path}: ${errors[0]?.message}`)
    this.comments = comments
    for (const statement of program.body) this.#add(statement as unknown as SyntaxNode)
  }

  get exportedNames(): string[] {
    return [...this.#exported.keys()].toSorted()
  }

  resolveExport(name: string): Target {
    const target = this.resolve(this.#exported.get(name) ?? '')
    if (target === undefined) throw new Error(`cannot find the declaration of the export ${name}`)
    return target
  }

  /** Returns undefined for globals and type parameters. */
  resolve(local: string): Target | undefined {
    const imported = this.#imported.get(local)
    if (imported === undefined) return this.#declared.get(local)
    if (!imported.from.startsWith('.')) return imported
    return this.#load(imported.from.replace(/\.js$/, '.d.ts')).resolveExport(imported.name)
  }

  #add(statement: SyntaxNode): void {
    const from = (statement['source'] as { value: string } | null | undefined)?.value
    const specifiers = (statement['specifiers'] ?? []) as SyntaxNode[]
    if (statement.type === 'ImportDeclaration' && from !== undefined) {
      for (const { imported, local } of specifiers)
        this.#imported.set(nameOf(local), { name: nameOf(imported ?? local), from })
    } else if (statement.type === 'ExportNamedDeclaration') {
      for (const { exported, local } of specifiers) {
        // A re-export has no local name, so it gets one that no identifier can have.
        const key = from === undefined ? nameOf(local) : `${from}#${nameOf(local)}`
        if (from !== undefined) this.#imported.set(key, { name: nameOf(local), from })
        this.#exported.set(nameOf(exported), key)
      }
      const declaration = statement['declaration'] as SyntaxNode | null
      for (const name of declaration ? this.#declare(declaration) : [])
        this.#exported.set(name, name)
    } else if (statement.type === 'ExportDefaultDeclaration') {
      const declaration = statement['declaration'] as SyntaxNode
      this.#exported.set('default', this.#declare(declaration)[0] ?? nameOf(declaration))
    } else {
      this.#declare(statement)
    }
  }

  #declare(statement: SyntaxNode): string[] {
    const declarators = (statement['declarations'] ?? [statement]) as SyntaxNode[]
    const names = declarators.flatMap(({ id }) => (id ? [nameOf(id)] : []))
    for (const name of names) {
      const known = this.#declared.get(name)
      if (known !== undefined) known.statements.push(statement)
      else
        this.#declared.set(name, {
          module: this,
          name: withoutSuffix(name),
          statements: [statement],
        })
    }
    return names
  }
}

/** Returns a function that parses each declaration file of a directory once. */
export function moduleLoader(directory: string): (file: string) => DeclarationModule {
  const modules = new Map<string, DeclarationModule>()
  return function load(file) {
    const path = join(directory, file)
    const module = modules.get(path) ?? new DeclarationModule(path, load)
    modules.set(path, module)
    return module
  }
}
