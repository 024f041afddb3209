import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'

export interface Bucket {
  readonly location: string
  readonly objects: Map<string, Uint8Array>
  /** True while objects are missing or corrupt, so that a restore may require consent to a loss. */
  isCorrupt: boolean
  /** A destroyed cluster's lease renewal has arrived late, so it may appear to be alive. */
  hasLateRenewal?: true
}

/** One cluster's access to a shared bucket, so that each change can be attributed to a cluster. */
export class BucketAccess extends MemoryObjectStore {
  readonly #onChange: (key: string) => void

  constructor({ location, objects }: Bucket, keysPerPage: number, onChange: (key: string) => void) {
    super(keysPerPage)
    Object.assign(this, { location, objects })
    this.#onChange = onChange
  }

  override put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    this.#onChange(key)
    return super.put(key, parts)
  }

  override putIf(key: string, bytes: Uint8Array, version: string | null): Promise<boolean> {
    this.#onChange(key)
    return super.putIf(key, bytes, version)
  }

  override delete(key: string): Promise<void> {
    this.#onChange(key)
    return super.delete(key)
  }
}
