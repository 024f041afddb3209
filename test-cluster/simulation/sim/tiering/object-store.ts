import type { NodeId, Prng } from '@trimaran/common'
import {
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreFailure,
} from '@trimaran/common/object-store'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import type { Owner, World } from '../world.ts'
import type { TieringProfile } from './profile.ts'

/** A late request takes effect after its caller has timed out. */
export const requestFaults = ['rejected', 'response lost', 'late', 'corrupt', 'slow'] as const
type RequestFault = (typeof requestFaults)[number]

/** Affects the requests of one node, or of all if `nodeId` is null. */
export interface StoreFault {
  readonly nodeId: NodeId | null
  readonly kinds: readonly RequestFault[]
  readonly oneIn: number
}

/** Notified just before a change takes effect. */
export interface StoreWatch {
  writing(nodeId: NodeId, key: string, bytes: Uint8Array): void
  deleting?(nodeId: NodeId, key: string): void
}

interface StoreOptions {
  readonly world: World
  readonly random: Prng
  readonly profile: Pick<TieringProfile, 'delayMaxUs' | 'keysPerPage'>
  /** The default is a new, empty bucket. */
  readonly bucket?: MemoryObjectStore
  readonly mark: (name: string) => void
  readonly trace: ((what: string) => void) | null
}

interface Request<T> {
  readonly text: string
  readonly apply: () => Promise<T>
  readonly corrupt?: (result: T) => T
}

const timeoutUs = 500_000
const lateMaxUs = 2_000_000
const rejections: readonly ObjectStoreFailure[] = ['unavailable', 'throttled', 'denied']

/** One bucket for all nodes. A request that was sent takes effect even if its node crashes. */
export class SimObjectStore {
  readonly bucket: MemoryObjectStore
  readonly watches: StoreWatch[] = []
  readonly faults = new Set<StoreFault>()
  readonly #options: StoreOptions
  /** The requests that wait for `resume`, or null if the store is not suspended. */
  #suspended: (() => void)[] | null = null
  #lastLateAtUs = 0

  constructor(options: StoreOptions) {
    this.#options = options
    this.bucket = options.bucket ?? new MemoryObjectStore(options.profile.keysPerPage)
  }

  get hasLateRequests(): boolean {
    return this.#options.world.nowUs <= this.#lastLateAtUs
  }

  /** Holds requests without timing them out, so that anything that waits for one stalls. */
  suspend(): void {
    this.#suspended = []
  }

  resume(): void {
    const requests = this.#suspended ?? []
    this.#suspended = null
    for (const send of requests) send()
  }

  /** Returns the client of the node's current process. */
  connect(owner: Owner): ObjectStore {
    const { bucket, watches } = this
    const { id, incarnation } = owner
    const send = <T>(request: Request<T>): Promise<T> => this.#send(owner, incarnation, request)
    return {
      location: bucket.location,
      put(key, parts) {
        const bytes = Buffer.concat(parts)
        const apply = (): Promise<void> => {
          for (const watch of watches) watch.writing(id, key, bytes)
          return bucket.put(key, [bytes])
        }
        return send({ text: `PUT ${key}`, apply })
      },
      putIf: (key, bytes, version) =>
        send({ text: `PUT ${key} if ${version}`, apply: () => bucket.putIf(key, bytes, version) }),
      get: key =>
        send({
          text: `GET ${key}`,
          apply: () => bucket.get(key),
          corrupt: object => object && { ...object, bytes: this.#corrupt(object.bytes) },
        }),
      list: (prefix, options) =>
        send({ text: `LIST ${prefix}`, apply: () => bucket.list(prefix, options) }),
      delete(key) {
        const apply = (): Promise<void> => {
          for (const watch of watches) watch.deleting?.(id, key)
          return bucket.delete(key)
        }
        return send({ text: `DELETE ${key}`, apply })
      },
      close: () => Promise.resolve(),
    }
  }

  #send<T>(owner: Owner, incarnation: number, request: Request<T>): Promise<T> {
    const { world, random, profile, trace } = this.#options
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    if (owner.incarnation !== incarnation) return promise
    const fault = this.#drawFault(owner.id)
    const delayUs = (): number =>
      random.between(100, (fault === 'slow' ? timeoutUs : profile.delayMaxUs) / 2)
    const fail = (afterUs: number, reason: ObjectStoreFailure): void => {
      const error = new ObjectStoreError(reason, `${request.text} failed: ${reason}.`)
      world.after(afterUs, owner, () => reject(error))
    }
    const timesOut = fault === 'late' || fault === 'response lost'
    const respond = (result: T): void => {
      if (timesOut || owner.incarnation !== incarnation) return
      const response = fault === 'corrupt' && request.corrupt ? request.corrupt(result) : result
      world.after(delayUs(), owner, () => resolve(response))
    }
    const arrive = (): void => {
      trace?.(`store: node ${owner.id}: ${request.text}${fault === null ? '' : ` (${fault})`}`)
      void request.apply().then(respond)
    }
    const transmit = (): void => {
      const atUs =
        world.nowUs + (fault === 'late' ? random.between(timeoutUs, lateMaxUs) : delayUs())
      if (fault === 'late') this.#lastLateAtUs = Math.max(this.#lastLateAtUs, atUs)
      world.at(atUs, world.outside, arrive)
    }
    if (timesOut) fail(timeoutUs, 'timeout')
    if (fault === 'rejected') fail(delayUs(), random.pick(rejections))
    else if (this.#suspended === null) transmit()
    else this.#suspended.push(transmit)
    return promise
  }

  #drawFault(from: NodeId): RequestFault | null {
    const { random, mark } = this.#options
    for (const { nodeId, kinds, oneIn } of this.faults) {
      if ((nodeId ?? from) !== from || !random.chance(1, oneIn)) continue
      const kind = random.pick(kinds)
      mark(`store request: ${kind}`)
      return kind
    }
    return null
  }

  /** Truncates a download or flips one of its bits. */
  #corrupt(bytes: Uint8Array): Uint8Array {
    const { random } = this.#options
    if (bytes.length === 0) return bytes
    const at = random.between(0, bytes.length - 1)
    if (random.chance(1, 2)) return bytes.slice(0, at)
    return bytes.with(at, (bytes[at] ?? 0) ^ (1 << random.between(0, 7)))
  }
}
