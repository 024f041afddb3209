import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '@trimaran/common'
import {
  type ListOptions,
  type ObjectPage,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreFailure,
  type StoredObject,
} from '@trimaran/common/object-store'

export type StoreFault = 'failed' | 'hung' | 'flaky'

/**
 * How long a call to a hung store takes to fail. It is shorter than the real timeout, so that calls
 * time out while a chaos test still has the fault injected.
 */
const defaultTimeoutMs = 2000

/** Injects faults into a node's calls to its object store. Stored objects are never corrupted. */
export class FaultyObjectStore implements ObjectStore {
  readonly location: string
  fault: StoreFault | null = null
  readonly #store: ObjectStore
  readonly #random: Random
  readonly #timeoutMs: number

  constructor(store: ObjectStore, random: Random, timeoutMs = defaultTimeoutMs) {
    this.location = store.location
    this.#store = store
    this.#random = random
    this.#timeoutMs = timeoutMs
  }

  put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    // The caller may reuse its buffers before a late write.
    const sent = this.fault === 'hung' ? [Buffer.concat(parts)] : parts
    return this.#call(() => this.#store.put(key, sent))
  }

  putIf(key: string, bytes: Uint8Array, version: string | null): Promise<boolean> {
    const sent = Buffer.from(bytes)
    return this.#call(() => this.#store.putIf(key, sent, version))
  }

  async get(key: string): Promise<StoredObject | null> {
    const object = await this.#call(() => this.#store.get(key))
    if (object === null || object.bytes.length === 0 || !this.#drawFailure()) return object
    const bytes = Buffer.from(object.bytes)
    const position = this.#random.between(0, bytes.length - 1)
    if (this.#random.between(1, 2) === 1) return { ...object, bytes: bytes.subarray(0, position) }
    bytes.writeUInt8(bytes.readUInt8(position) ^ 1, position)
    return { ...object, bytes }
  }

  list(prefix: string, options?: ListOptions): Promise<ObjectPage> {
    return this.#call(() => this.#store.list(prefix, options))
  }

  delete(key: string): Promise<void> {
    return this.#call(() => this.#store.delete(key))
  }

  close(): Promise<void> {
    return this.#store.close()
  }

  async #call<T>(send: () => Promise<T>): Promise<T> {
    if (this.fault === 'failed') throw this.#error('unavailable', 'is unavailable')
    if (this.fault === 'hung') {
      await this.#delay(this.#timeoutMs)
      // The request still reaches the store after the caller has timed out, as a delayed request
      // can. Nobody receives its result.
      void Promise.allSettled([this.#delay(this.#random.between(0, this.#timeoutMs)).then(send)])
      throw this.#error('timeout', 'timed out')
    }
    if (this.fault === 'flaky') await this.#delay(this.#random.between(0, this.#timeoutMs / 10))
    if (this.#drawFailure()) throw this.#error('throttled', 'is throttling requests')
    const result = await send()
    if (this.#drawFailure()) throw this.#error('unavailable', 'did not respond')
    return result
  }

  #drawFailure(): boolean {
    return this.fault === 'flaky' && this.#random.between(1, 10) === 1
  }

  #delay(ms: number): Promise<void> {
    return sleep(ms, undefined, { ref: false })
  }

  #error(reason: ObjectStoreFailure, problem: string): ObjectStoreError {
    const advice = 'end this injected fault with POST /faults/repaired-store'
    return new ObjectStoreError(reason, `${this.location} ${problem}; ${advice}`)
  }
}
