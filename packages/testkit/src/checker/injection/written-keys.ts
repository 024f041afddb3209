/** Recognizes the last write of a key, which is the only one that no later write repairs. */
import { crc32 } from 'node:zlib'
import type { DecodedRecord } from '@trimaran/protocol'
import type { LastWrite } from '../scenario.ts'

/** Each key costs a scenario. */
const keysMax = 4
const tombstone = -1

export class WrittenKeys {
  /** The checksums of the values, by the checksum of their key. The latest key comes last. */
  readonly #values = new Map<number, number[]>()

  /** `sign` is -1 for records that the broker has rejected. */
  count(records: readonly DecodedRecord[], sign: 1 | -1): void {
    for (const record of records) {
      const key = crc32(record.key ?? '')
      const values = this.#values.get(key) ?? []
      if (sign < 0) values.pop()
      else values.push(record.value === null ? tombstone : crc32(record.value))
      this.#values.delete(key)
      this.#values.set(key, values)
    }
  }

  /** Prefers the keys with code paths of their own: the latest, deleted ones, and grand totals. */
  listLastWrites(): LastWrite[] {
    const all = [...this.#values].map(([key, values]): LastWrite => {
      const value = values.at(-1) ?? tombstone
      const isUnique = values.indexOf(value) === values.length - 1
      return { key, count: values.length, value: isUnique ? value : null }
    })
    const deleted = all.filter(({ value }) => value === tombstone).slice(0, 1)
    const frequent = all.toSorted((a, b) => b.count - a.count || a.key - b.key)
    return [...new Set([...all.slice(-1), ...deleted, ...frequent])].slice(0, keysMax)
  }

  /**
   * A cache changes the number of writes from run to run, and a timestamp changes their values, so
   * either one identifies the write. Returns undefined for a key that has not been written.
   */
  hasReached({ key, count, value }: LastWrite): boolean | undefined {
    const values = this.#values.get(key)
    return values && (values.length >= count || values.at(-1) === value)
  }
}
