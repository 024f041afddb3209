/** Loads schemas, only from the schema registry or directory that the operator has configured. */
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { DescMessage } from '@bufbuild/protobuf'
import { sizeText } from '@trimaran/diagnostics/words'
import { parseAvroSchema, type AvroType } from './avro-schema.ts'
import { DecodeError } from './content.ts'
import { parseDescriptors, parseDescriptorSet, type ProtobufSchema } from './protobuf.ts'

export interface SchemaSettings {
  readonly schemaRegistryUrl?: string | null | undefined
  readonly schemaDir?: string | null | undefined
}

/**
 * IDs and GUIDs come from a record. A subject, such as `orders-value`, is used for records that
 * reference no schema.
 */
export interface SchemaName {
  readonly by: 'id' | 'guid' | 'subject'
  readonly name: string
}

export type Schema =
  | { readonly format: 'avro'; readonly type: AvroType }
  | { readonly format: 'protobuf'; readonly files: ProtobufSchema; readonly message?: DescMessage }
  | { readonly format: 'json' }
  /**
   * `isAbsent` distinguishes a schema that does not exist from one that is invalid or unreachable.
   */
  | { readonly format: 'none'; readonly problem: string; readonly isAbsent: boolean }

const schemaBytesMax = 1_000_000
const referencesMax = 50
const registryTimeoutMs = 3000
/** The cache size. A topic has few schemas, and a typical parsed schema uses about 10 KB. */
const cacheSizeMax = 200
/** Cache entries expire, since a file may be fixed or the registry may recover. */
const cacheTtlMs = 30_000

export const schemaText = ({ by, name }: SchemaName): string =>
  by === 'subject' ? `schema ${name}` : `schema ${by === 'guid' ? 'GUID ' : ''}${name}`

export class Schemas {
  readonly #settings: SchemaSettings
  readonly #cache = new Map<
    string,
    { readonly schema: Promise<Schema>; readonly untilMs: number }
  >()

  constructor(settings: SchemaSettings) {
    this.#settings = settings
  }

  get(name: SchemaName): Promise<Schema> {
    const key = `${name.by} ${name.name}`
    const cached = this.#cache.get(key)
    if (cached !== undefined && performance.now() < cached.untilMs) return cached.schema
    this.#cache.delete(key)
    if (this.#cache.size >= cacheSizeMax)
      this.#cache.delete(this.#cache.keys().next().value as string)
    const schema = this.#load(name)
    this.#cache.set(key, { schema, untilMs: performance.now() + cacheTtlMs })
    return schema
  }

  async #load(name: SchemaName): Promise<Schema> {
    const { schemaDir: directory, schemaRegistryUrl: url } = this.#settings
    const subject = `The ${schemaText(name)}`
    try {
      const schema =
        (directory ? await fromDirectory(directory, name.name) : null) ??
        (url && name.by !== 'subject' ? await fromRegistry(url, name) : null)
      if (schema !== null) return schema
      const sources = [directory && 'console.schema.dir', url && 'the registry'].filter(Boolean)
      const problem =
        sources.length === 0
          ? `${subject} is unknown: set console.schema.registry.url or console.schema.dir.`
          : `${subject} is not in ${sources.join(' or ')}.`
      return { format: 'none', problem, isAbsent: true }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      return {
        format: 'none',
        problem: `${subject} cannot be used: ${error.message}.`,
        isAbsent: false,
      }
    }
  }
}

/**
 * Looks for NAME.avsc, NAME.desc and NAME@package.Message.desc. The untrusted name is only compared
 * with the directory listing, never used to build a path.
 */
async function fromDirectory(directory: string, name: string): Promise<Schema | null> {
  const unreadable = (source: string) => (error: NodeJS.ErrnoException) => {
    throw new DecodeError(`${source} cannot be read (${error.code})`)
  }
  const found = (await readdir(directory).catch(unreadable('console.schema.dir')))
    .map(file => /^([^@]+)(?:@(.+))?\.(avsc|desc|binpb|proto)$/.exec(file))
    .filter(match => match !== null)
    .filter(match => match[1] === name)
  const [file, , messageName, extension] =
    found.find(match => match[3] !== 'proto') ?? found[0] ?? []
  if (file === undefined) return null
  if (extension === 'proto')
    throw new DecodeError(`compile it with protoc --include_imports -o ${name}.desc ${file}`)
  const path = join(directory, file)
  const { size } = await stat(path).catch(unreadable(file))
  if (size > schemaBytesMax)
    throw new DecodeError(`${file} is larger than ${sizeText(schemaBytesMax)}`)
  const bytes = await readFile(path).catch(unreadable(file))
  if (extension === 'avsc') return { format: 'avro', type: parseAvroSchema(bytes.toString()) }
  const files = parseDescriptorSet(bytes)
  if (messageName === undefined) return { format: 'protobuf', files }
  const message = files.registry.getMessage(messageName)
  if (message === undefined)
    throw new DecodeError(`${file} does not define the Protobuf message type ${messageName}`)
  return { format: 'protobuf', files, message }
}

interface RegisteredSchema {
  readonly schema: string
  readonly schemaType?: unknown
  readonly references?: unknown
}

async function fromRegistry(url: string, { by, name }: SchemaName): Promise<Schema | null> {
  const signal = AbortSignal.timeout(registryTimeoutMs)
  const path = `schemas/${by}s/${name}`
  const plain = await fetchFromRegistry(url, path, signal)
  if (plain === null) return null
  if (plain.schemaType === 'JSON') return { format: 'json' }
  const isProtobuf = plain.schemaType === 'PROTOBUF'
  const query = isProtobuf ? 'format=serialized' : ''
  const main = isProtobuf
    ? ((await fetchFromRegistry(url, `${path}?${query}`, signal)) ?? plain)
    : plain
  const used = await collectReferences(main, path =>
    fetchFromRegistry(url, `${path}?deleted=true&${query}`, signal),
  )
  if (!isProtobuf)
    return {
      format: 'avro',
      type: parseAvroSchema(
        main.schema,
        used.map(each => each.schema),
      ),
    }
  const descriptors = [...used, { name: 'the schema', schema: main.schema }].map(each => {
    if (!/^[\w+/=\s]*$/.test(each.schema))
      throw new DecodeError(
        'the registry does not return descriptors (format=serialized); put a descriptor set in console.schema.dir',
      )
    return { name: each.name, bytes: Buffer.from(each.schema, 'base64') }
  })
  return { format: 'protobuf', files: parseDescriptors(descriptors) }
}

/** Returns the schemas that `main` references, transitively and in dependency order. */
async function collectReferences(
  main: RegisteredSchema,
  get: (path: string) => Promise<RegisteredSchema | null>,
): Promise<{ name: string; schema: string }[]> {
  const seen = new Set<string>()
  const found: { name: string; schema: string }[] = []
  const visit = async ({ references }: RegisteredSchema): Promise<void> => {
    for (const reference of Array.isArray(references) ? references : []) {
      const { name, subject, version } = (reference ?? {}) as Record<string, unknown>
      if (typeof name !== 'string' || typeof subject !== 'string' || !Number.isInteger(version))
        throw new DecodeError('the registry returned a reference without a subject and version')
      const path = `subjects/${encodeURIComponent(subject.toWellFormed())}/versions/${version as number}`
      if (seen.has(path)) continue
      if (seen.add(path).size > referencesMax)
        throw new DecodeError(`it has more than ${referencesMax} references`)
      const referred = await get(path)
      if (referred === null)
        throw new DecodeError(`the referenced schema ${name.slice(0, 80)} is not in the registry`)
      await visit(referred)
      found.push({ name, schema: referred.schema })
    }
  }
  await visit(main)
  return found
}

/**
 * Returns null on 404. The URL may contain a password, so errors never quote it or Node's own
 * message.
 */
async function fetchFromRegistry(
  base: string,
  path: string,
  signal: AbortSignal,
): Promise<RegisteredSchema | null> {
  try {
    const url = new URL(path, base.endsWith('/') ? base : `${base}/`)
    const credentials = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`
    url.username = url.password = ''
    const headers =
      credentials === ':'
        ? {}
        : { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }
    const response = await fetch(url, { headers, redirect: 'manual', signal })
    if (response.status === 200) return await parseRegistryResponse(response)
    await response.body?.cancel()
    if (response.status === 404) return null
    const isRedirect = response.status >= 300 && response.status < 400
    throw new DecodeError(
      `the registry responded with status ${response.status}${isRedirect ? ', and redirects are not followed' : ''}`,
    )
  } catch (error) {
    if (error instanceof DecodeError) throw error
    if (signal.aborted)
      throw new DecodeError(`the registry request timed out after ${registryTimeoutMs / 1000} s`)
    if (error instanceof SyntaxError) throw new DecodeError("the registry's response is not JSON")
    const { code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException
    throw new DecodeError(
      `the schema registry at console.schema.registry.url is unreachable${code ? ` (${code})` : ''}`,
    )
  }
}

async function parseRegistryResponse(response: Response): Promise<RegisteredSchema> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
    size += chunk.length
    if (size > schemaBytesMax)
      throw new DecodeError(`it is larger than ${sizeText(schemaBytesMax)}`)
    chunks.push(chunk)
  }
  const body = JSON.parse(Buffer.concat(chunks).toString()) as Partial<RegisteredSchema> | null
  if (typeof body?.schema !== 'string')
    throw new DecodeError("the registry's response contains no schema")
  return body as RegisteredSchema
}
