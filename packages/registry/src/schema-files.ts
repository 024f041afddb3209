/** Reads a schema file with the neighboring files that it refers to, and registers them. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, extname, join, resolve } from 'node:path'
import { must } from '@trimaran/common'
import { decodeTextFile } from '@trimaran/common/text-file'
import {
  MissingReferenceError,
  type ParsedSchema,
  SchemaError,
  type SchemaType,
} from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import { listImports } from '@trimaran/schema/protobuf'
import type { RegistryClient, SchemaReference } from './rest-client.ts'

export interface SchemaFile {
  readonly path: string
  readonly text: string
  readonly schema: ParsedSchema
  /** The files that it refers to directly, by the names that it uses for them. */
  readonly references: ReadonlyMap<string, SchemaFile>
}

const typesByExtension = new Map<string, SchemaType>([
  ['.avsc', 'AVRO'],
  ['.proto', 'PROTOBUF'],
  ['.json', 'JSON'],
])

export const schemaTypeOfFile = (file: string): SchemaType | undefined =>
  typesByExtension.get(extname(file).toLowerCase())

/**
 * Normalizes line endings. Some registries compare the text, so a checkout with CRLF would register
 * a new version. A CR alone does not end a Protobuf comment, which would hide the rest of the file.
 */
export const decodeSchemaFile: typeof decodeTextFile = (...args) =>
  decodeTextFile(...args).replaceAll(/\r\n?/g, '\n')

function readText(path: string): string {
  try {
    return decodeSchemaFile(readFileSync(path))
  } catch (error) {
    throw new SchemaError(`it cannot be read: ${(error as Error).message}`)
  }
}

/** A Protobuf import is relative to the root of its source tree, which may be any parent folder. */
function findImport(folder: string, name: string): string | undefined {
  if (existsSync(join(folder, name))) return join(folder, name)
  return dirname(folder) === folder ? undefined : findImport(dirname(folder), name)
}

/** Returns the other files of the same type and folder in which a field has the value `text`. */
function findNeighbors(path: string, field: RegExp, text: RegExp): string[] {
  const pattern = new RegExp(`"${field.source}"\\s*:\\s*"${text.source}"`)
  return readdirSync(dirname(path), { withFileTypes: true })
    .filter(entry => !entry.isDirectory() && extname(entry.name) === extname(path))
    .map(({ name }) => join(dirname(path), name))
    .filter(each => each !== path && pattern.test(readFileSync(each, 'utf8')))
    .sort()
}

/** For each type, the files that may be the reference `name` of the file at `path`. */
const lookups: Readonly<
  Record<SchemaType, { find(path: string, name: string): string[]; advise(name: string): string }>
> = {
  AVRO: {
    find: (path, name) =>
      findNeighbors(
        path,
        /name/,
        new RegExp(`([^"]*\\.)?${RegExp.escape(name.replace(/.*\./, ''))}`),
      ),
    advise: () => 'define it in this file, or in another .avsc file of its folder',
  },
  JSON: {
    find: (path, name) => [
      ...findNeighbors(path, /\$?id/, new RegExp(`${RegExp.escape(name)}#?`)),
      ...[resolve(dirname(path), URL.canParse(name) ? basename(name) : name)].filter(existsSync),
    ],
    advise: () =>
      'use the relative path of a file, or the $id of a file in the same folder, because URLs are never fetched',
  },
  PROTOBUF: {
    // The imports that exist are loaded beforehand.
    find: () => [],
    advise: name => `the import "${name}" is not in the file's folder, or in a parent folder`,
  },
}

/** Adds the transitive references to `all`, each after its own references. */
function flatten(
  references: SchemaFile['references'],
  all = new Map<string, SchemaFile>(),
): Map<string, SchemaFile> {
  for (const [name, file] of references) {
    if (!all.has(name)) flatten(file.references, all)
    const { path } = all.getOrInsert(name, file)
    if (path !== file.path)
      throw new SchemaError(`the name ${name} refers to both ${path} and ${file.path}; rename one`)
  }
  return all
}

class SchemaLoader {
  readonly #type: SchemaType
  /** Null while a file's references are being loaded. */
  readonly #files = new Map<string, SchemaFile | null>()

  constructor(type: SchemaType) {
    this.#type = type
  }

  load(path: string): SchemaFile {
    this.#files.set(path, null)
    const text = readText(path)
    const references = new Map<string, SchemaFile>()
    for (const name of this.#type === 'PROTOBUF' ? listImports(text) : []) {
      // An import that defines only options may be missing.
      const found = findImport(dirname(path), name)
      if (found !== undefined) references.set(name, this.#loadReference(found))
    }
    const file = { path, text, references, schema: this.#parse(path, text, references) }
    this.#files.set(path, file)
    return file
  }

  /** Adds the references that the parser asks for, and replaces one that lacks the definition. */
  #parse(path: string, text: string, references: Map<string, SchemaFile>): ParsedSchema {
    const lookup = lookups[this.#type]
    const untried = new Map<string, string[]>()
    for (;;) {
      const all = [...flatten(references)].map(([name, file]) => ({ name, text: file.text }))
      try {
        return parseSchema(this.#type, { text, references: all })
      } catch (error) {
        if (!(error instanceof MissingReferenceError)) throw error
        const { referenceName: name, problem } = error
        const next = untried.getOrInsertComputed(name, () => lookup.find(path, name)).shift()
        if (next === undefined) throw new SchemaError(`${problem}; ${lookup.advise(name)}`)
        references.set(name, this.#loadReference(next))
      }
    }
  }

  #loadReference(path: string): SchemaFile {
    const loaded = this.#files.get(path)
    if (loaded === null)
      throw new SchemaError(
        `its reference to ${basename(path)} forms a cycle, which a registry cannot store; move the definitions into one file`,
      )
    try {
      return loaded ?? this.load(path)
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      throw new SchemaError(`in ${basename(path)}, ${error.message}`, { cause: error })
    }
  }
}

/** @throws SchemaError */
export function loadSchemaFile(path: string): SchemaFile {
  const type = schemaTypeOfFile(path)
  if (type === undefined) throw new SchemaError('it is not an .avsc, .proto or .json file')
  return new SchemaLoader(type).load(resolve(path))
}

/** Registers each reference first, with its name as the subject, as Confluent's serializers do. */
export async function registerSchemaFile(
  registry: RegistryClient,
  subject: string,
  root: SchemaFile,
): Promise<{ readonly id: number }> {
  const versions = new Map<string, number | undefined>()
  const register = (under: string, file: SchemaFile): ReturnType<RegistryClient['register']> => {
    const references = [...file.references.keys()].map((name): SchemaReference => ({
      name,
      subject: name,
      version: must(versions.get(name), 'the registry returned no version for a reference'),
    }))
    return registry.register(under, { schemaType: file.schema.type, schema: file.text, references })
  }
  for (const [name, file] of flatten(root.references))
    versions.set(name, (await register(name, file)).version ?? undefined)
  return register(subject, root)
}
