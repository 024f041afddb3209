/** The messages between `S3Store` and its worker thread. */
import type {
  ListOptions,
  ObjectPage,
  ObjectStoreFailure,
  StoredObject,
} from '@trimaran/common/object-store'
import type { Ping, Reply } from '@trimaran/runtime/threads/supervised-worker'

/**
 * An object's bytes. The buffer is transferred between the threads, so no other view may share it.
 */
export type Payload = Uint8Array<ArrayBuffer>

export type S3Call =
  | { readonly kind: 'put'; readonly key: string; readonly bytes: Payload }
  | {
      readonly kind: 'putIf'
      readonly key: string
      readonly bytes: Payload
      readonly version: string | null
    }
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'checksum'; readonly key: string }
  | { readonly kind: 'list'; readonly prefix: string; readonly options: ListOptions }
  | { readonly kind: 'delete'; readonly key: string }

export interface S3Results {
  /** The call's payload, if its buffer can be reused. */
  readonly put: { readonly bytes: Payload } | null
  readonly putIf: boolean
  readonly get: (StoredObject & { readonly bytes: Payload }) | null
  readonly checksum: number | null
  readonly list: ObjectPage
  readonly delete: null
}

export type S3Result = S3Results[keyof S3Results]

export type S3Request = S3Call & {
  readonly attemptTimeoutMs: number
  readonly progressId: number
}

/** The request has sent or received part of its body. */
interface Progress {
  readonly kind: 'progress'
  readonly progressId: number
}

export type ToWorker = ((S3Request | { readonly kind: 'cancel' }) & { readonly id: number }) | Ping

export type Outcome =
  | { readonly result: S3Result }
  | { readonly reason: ObjectStoreFailure; readonly problem: string }

export type Notification = Progress | { readonly kind: 'internalError'; readonly err: Error }

export type FromWorker = Notification | Reply<Outcome>
