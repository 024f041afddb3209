/**
 * Every object except a chunk is a document: the line `trimaran KIND VERSION CRC32C`, followed by a
 * body. The body is JSON unless the kind says otherwise. A document that follows a chunk in one
 * object has that chunk's CRC32C as a fifth field.
 */
import { type ListOptions, type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { crc32c } from '@trimaran/protocol'

/** Format 2 adds packed segments and trimmed pages. Only documents that list one have it. */
type FormatVersion = 1 | 2
const headerBytesMax = 64
const lineFeed = 0x0a

const encodeText = (text: string): Uint8Array => new TextEncoder().encode(text)
const decodeText = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

export function encodeDocument(
  kind: string,
  body: Uint8Array,
  formatVersion: FormatVersion = 1,
  chunkCrc?: number,
): Uint8Array {
  const suffix = chunkCrc === undefined ? '' : ` ${chunkCrc}`
  const header = encodeText(`trimaran ${kind} ${formatVersion} ${crc32c(body)}${suffix}\n`)
  const bytes = new Uint8Array(header.length + body.length)
  bytes.set(header)
  bytes.set(body, header.length)
  return bytes
}

export const encodeJson = (
  kind: string,
  value: unknown,
  formatVersion?: FormatVersion,
): Uint8Array => encodeDocument(kind, encodeText(JSON.stringify(value)), formatVersion)

export const corruptObject = (location: string, problem: string): ObjectStoreError =>
  new ObjectStoreError(
    'corrupt',
    `The object ${location} ${problem}. Restore it from an earlier version or a copy of the bucket.`,
  )

function parseHeader(bytes: Uint8Array): { header: RegExpExecArray | null; bodyAt: number } {
  const bodyAt = bytes.subarray(0, headerBytesMax).indexOf(lineFeed) + 1
  const line = decodeText(bytes.subarray(0, bodyAt))
  return { header: /^trimaran (\S+) (\d+) (\d+)(?: (\d+))?\n$/.exec(line), bodyAt }
}

/** True if the document at `position` has the checksum of the bytes before it. */
export const followsIntactChunk = (bytes: Uint8Array, position: number): boolean =>
  parseHeader(bytes.subarray(position)).header?.[4] === String(crc32c(bytes, 0, position))

/** Returns the verified body. `location` names the object in errors. */
export function decodeDocument(kind: string, bytes: Uint8Array, location: string): Uint8Array {
  const { header, bodyAt } = parseHeader(bytes)
  if (header?.[1] !== kind) throw corruptObject(location, `has no valid ${kind} header`)
  if (header[2] !== '1' && header[2] !== '2') {
    const message = `The object ${location} has format ${header[2]}. Upgrade Trimaran to read it.`
    throw new ObjectStoreError('corrupt', message)
  }
  const body = bytes.subarray(bodyAt)
  if (header[3] !== String(crc32c(body))) throw corruptObject(location, 'fails its checksum')
  return body
}

/** The checksum shows that Trimaran wrote the body, so callers do not validate its structure. */
export function decodeJson(kind: string, bytes: Uint8Array, location: string): unknown {
  const text = decodeText(decodeDocument(kind, bytes, location))
  try {
    return JSON.parse(text)
  } catch {
    throw corruptObject(location, 'is not valid JSON')
  }
}

/** The full name of an object that has been read, for messages. */
export const objectLocation = (store: ObjectStore, key: string): string =>
  (store.locationOf?.(key) ?? store.location) + key

/** Downloads an object that must exist. */
export async function readObject(store: ObjectStore, key: string): Promise<Uint8Array> {
  const object = await store.get(key)
  if (object !== null) return object.bytes
  throw new ObjectStoreError(
    'missing',
    `The object ${objectLocation(store, key)} does not exist. Check the bucket's name, key prefix and ` +
      'lifecycle rules, or restore the object from a copy of the bucket.',
  )
}

export const readDocument = async (
  store: ObjectStore,
  kind: string,
  key: string,
): Promise<Uint8Array> =>
  decodeDocument(kind, await readObject(store, key), objectLocation(store, key))

export const readJson = async (store: ObjectStore, kind: string, key: string): Promise<unknown> =>
  decodeJson(kind, await readObject(store, key), objectLocation(store, key))

/** Yields the keys of all pages of a listing. */
export async function* listKeys(
  store: ObjectStore,
  prefix: string,
  options: Omit<ListOptions, 'page'> = {},
): AsyncGenerator<string> {
  let page: string | null = null
  do {
    const listed = await store.list(prefix, { ...options, page })
    yield* listed.keys
    page = listed.nextPage as string | null
  } while (page !== null)
}
