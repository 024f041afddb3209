/**
 * The port for the bucket of tiered storage. Keys use `/` and are relative to the configured
 * prefix.
 *
 * Every call times out if it makes no progress, and rejects only with `ObjectStoreError`. A write
 * that was rejected may still take effect, even later.
 */
export interface ObjectStore {
  /** Such as `s3://bucket/prefix/`, for messages. It contains no credentials. */
  readonly location: string
  /** For a store that combines several: the `location` of the one from which `key` was read. */
  locationOf?(key: string): string
  /**
   * Stores the concatenated parts atomically, without modifying them. Resolves once the store has
   * verified their checksum and made them durable.
   */
  put(key: string, parts: readonly Uint8Array[]): Promise<void>
  /**
   * Writes only if the object has `version`, or does not exist if that is null. Resolves with false
   * if the condition does not hold.
   */
  putIf(key: string, bytes: Uint8Array, version: string | null): Promise<boolean>
  /** Resolves with null if the object does not exist. The caller owns and verifies the bytes. */
  get(key: string): Promise<StoredObject | null>
  /**
   * Returns the CRC32C of an existing object without downloading it. Null means that the object is
   * missing or its checksum unknown, which `get` distinguishes.
   */
  checksum?(key: string): Promise<number | null>
  /**
   * Returns one page of the keys that start with `prefix`, in ascending order. A prefix must not
   * end within the name of a directory, because SeaweedFS then omits keys when it resumes a
   * listing.
   */
  list(prefix: string, options?: ListOptions): Promise<ObjectPage>
  /** Succeeds if the object does not exist. */
  delete(key: string): Promise<void>
  /** Rejects pending calls and releases connections. */
  close(): Promise<void>
}

export interface StoredObject {
  readonly bytes: Uint8Array
  readonly version: string
}

export interface ListOptions {
  /** The `nextPage` of the previous page. */
  readonly page?: string | null
  /** Lists only keys above this one. */
  readonly startAfter?: string
  /**
   * Groups keys that have a `/` after the prefix into one entry, which ends with that `/`. Some
   * stores keep listing such an entry after its keys were deleted.
   */
  readonly isShallow?: boolean
}

export interface ObjectPage {
  /** May be empty even if another page follows. */
  readonly keys: readonly string[]
  readonly nextPage: string | null
}

export type ObjectStoreFailure =
  /** The store is unreachable, or returned a server error. */
  | 'unavailable'
  | 'timeout'
  | 'throttled'
  /** The credentials are missing, wrong or expired, or lack a permission. */
  | 'denied'
  /** The bucket, region or endpoint is wrong, or no store is configured. */
  | 'misconfigured'
  /** An object that must exist does not. */
  | 'missing'
  | 'corrupt'

/** Its message says what failed, where and what to do, and contains no credentials. */
export class ObjectStoreError extends Error {
  override readonly name = 'ObjectStoreError'
  readonly reason: ObjectStoreFailure

  constructor(reason: ObjectStoreFailure, message: string) {
    super(message)
    this.reason = reason
  }
}

/** True if the error concerns one object, not the whole store, so that retrying will not help. */
export const isMissingOrCorrupt = (
  error: unknown,
): error is ObjectStoreError & { readonly reason: 'missing' | 'corrupt' } =>
  error instanceof ObjectStoreError && (error.reason === 'missing' || error.reason === 'corrupt')
