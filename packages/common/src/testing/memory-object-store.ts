import type { ListOptions, ObjectPage, ObjectStore, StoredObject } from '../ports/object-store.ts'

/** Like an S3 ETag, the version depends only on the content. The hash is FNV-1a. */
function versionOf(bytes: Uint8Array): string {
  let hash = 0x811c9dc5
  for (let offset = 0; offset < bytes.length; offset++)
    hash = Math.imul(hash ^ (bytes[offset] ?? 0), 0x01000193)
  return `${bytes.length}-${hash >>> 0}`
}

/** A deterministic bucket in memory. Each call takes effect before it returns. */
export class MemoryObjectStore implements ObjectStore {
  readonly location = 'memory://bucket/'
  /** Tests may read, replace and delete entries. */
  readonly objects = new Map<string, Uint8Array>()
  readonly #keysPerPage: number

  /** Pages are small by default, so that a caller that ignores `nextPage` fails its tests. */
  constructor(keysPerPage = 3) {
    this.#keysPerPage = keysPerPage
  }

  async put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
    let offset = 0
    for (const part of parts) {
      bytes.set(part, offset)
      offset += part.length
    }
    this.objects.set(key, bytes)
  }

  async putIf(key: string, bytes: Uint8Array, version: string | null): Promise<boolean> {
    const current = this.objects.get(key)
    if ((current === undefined ? null : versionOf(current)) !== version) return false
    this.objects.set(key, new Uint8Array(bytes))
    return true
  }

  async get(key: string): Promise<StoredObject | null> {
    const bytes = this.objects.get(key)
    if (bytes === undefined) return null
    return {
      bytes: new Uint8Array(bytes),
      // Computed on demand, because readers of large objects do not need it.
      get version() {
        return versionOf(bytes)
      },
    }
  }

  async list(prefix: string, options: ListOptions = {}): Promise<ObjectPage> {
    const { page, startAfter = '', isShallow = false } = options
    const entries = new Set<string>()
    for (const key of this.objects.keys()) {
      if (!key.startsWith(prefix) || key <= startAfter) continue
      const slash = isShallow ? key.indexOf('/', prefix.length) : -1
      const entry = slash === -1 ? key : key.slice(0, slash + 1)
      if (entry > (page ?? '')) entries.add(entry)
    }
    const keys = [...entries].toSorted().slice(0, this.#keysPerPage)
    return { keys, nextPage: entries.size > keys.length ? (keys.at(-1) ?? null) : null }
  }

  async delete(key: string): Promise<void> {
    this.objects.delete(key)
  }

  /** The store stays usable, because several nodes share it. */
  async close(): Promise<void> {}
}
