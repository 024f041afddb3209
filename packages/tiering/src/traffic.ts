import { bean, type Counter, MetricsRegistry } from '@trimaran/common/metrics'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { TierContext } from './context.ts'

/** Counts a broker's calls to the object store, under the names of Kafka's metrics. */
export class ObjectStoreMetrics {
  readonly registry = new MetricsRegistry()
  /** The given context, with a store and a throttle that are metered. */
  readonly context: TierContext
  #throttledCount = 0

  constructor(context: TierContext) {
    this.context = {
      ...context,
      store: this.#meter(context.store),
      throttleCopy: sizeBytes => {
        this.#throttledCount++
        return context.throttleCopy(sizeBytes).finally(() => this.#throttledCount--)
      },
    }
  }

  /** True while an upload waits for the copy quota. */
  get isCopyThrottled(): boolean {
    return this.#throttledCount > 0
  }

  #meter(store: ObjectStore): ObjectStore {
    const countPut = this.#callCounter('Copy', 'PUT')
    const countGet = this.#callCounter('Fetch', 'GET')
    const countList = this.#callCounter('List', 'LIST')
    const countDelete = this.#callCounter('Delete', 'DELETE')
    const uploaded = this.#counter('CopyBytes', 'Bytes uploaded to the object store')
    const downloaded = this.#counter('FetchBytes', 'Bytes downloaded from the object store')
    const checksum = store.checksum?.bind(store)
    return {
      location: store.location,
      locationOf: key => store.locationOf?.(key) ?? store.location,
      async put(key, parts) {
        const sizeBytes = parts.reduce((sum, part) => sum + part.length, 0)
        await countPut(store.put(key, parts))
        uploaded.add(sizeBytes)
      },
      async putIf(key, bytes, version) {
        const isStored = await countPut(store.putIf(key, bytes, version))
        if (isStored) uploaded.add(bytes.length)
        return isStored
      },
      async get(key) {
        const object = await countGet(store.get(key))
        downloaded.add(object?.bytes.length ?? 0)
        return object
      },
      ...(checksum && { checksum: key => countGet(checksum(key)) }),
      list: (prefix, options) => countList(store.list(prefix, options)),
      delete: key => countDelete(store.delete(key)),
      close: () => store.close(),
    }
  }

  #callCounter(name: string, method: string): <T>(call: Promise<T>) => Promise<T> {
    const requests = this.#counter(`${name}Requests`, `${method} calls to the object store`)
    const errors = this.#counter(`${name}Errors`, `${method} calls that failed after their retries`)
    return call => {
      requests.add()
      return call.catch((error: unknown) => {
        errors.add()
        throw error
      })
    }
  }

  #counter(name: string, help: string): Counter {
    return this.registry.counter(
      bean('kafka.server', 'BrokerTopicMetrics', `Remote${name}PerSec`, help),
    )
  }
}
