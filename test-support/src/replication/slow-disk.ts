import { type ServingDisk, writeThrough } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'

/** A simulated disk whose writes or fsyncs take as long as a test wants. */
export class SlowDisk extends SimDisk {
  readonly #held = new Map<'writes' | 'syncs', Promise<void>>()

  /** No operation of this kind ends before the returned function is called. */
  hold(kind: 'writes' | 'syncs'): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#held.set(kind, promise)
    return () => {
      if (this.#held.get(kind) === promise) this.#held.delete(kind)
      resolve()
    }
  }

  /** Returns the disk in the form that a log directory expects. */
  serving(): ServingDisk {
    const disk = writeThrough(this)
    const get = () => this.#held.get('writes') ?? null
    return {
      ...disk,
      open: (...args) => Object.defineProperty(disk.open(...args), 'written', { get }),
    }
  }

  override afterSync(complete: () => void): void {
    void Promise.resolve(this.#held.get('syncs')).then(complete)
  }
}
