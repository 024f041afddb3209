/** Finds records in files and objects by searching for their values, without parsing any format. */
import type { LogDirFiles } from '../last-copies.ts'
import { violated } from '../violation.ts'
import { isCommitted, type Served } from './ledger.ts'

export const encodeSerial = (serial: number): Uint8Array => Buffer.from(`<record ${serial}>`)

export function findSerials(bytes: Uint8Array): number[] {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
  return Array.from(text.matchAll(/<record (\d+)>/g), match => Number(match[1]))
}

/** Includes quarantined folders, but nothing that awaits deletion. */
export function serialsOnDisks(disks: readonly LogDirFiles[]): Set<number> {
  const serials = new Set<number>()
  for (const { path, logs } of disks) {
    for (const folder of logs.list(path).filter(name => !/^_|-delete$/.test(name))) {
      for (const name of logs.list(`${path}/${folder}`).filter(each => each.endsWith('.log')))
        for (const serial of findSerials(logs.content(`${path}/${folder}/${name}`)))
          serials.add(serial)
    }
  }
  return serials
}

export class StoredRecords {
  readonly #serials = new WeakMap<Uint8Array, readonly number[]>()

  /**
   * A corrupt object is no copy of its records, even if their values are still legible. If the
   * corruption follows the last record, only a read detects it. `rest` is the original from the
   * corruption onward.
   */
  markCorrupt(object: Uint8Array, rest: Uint8Array): void {
    if (findSerials(rest).length > 0) this.#serials.set(object, [])
  }

  inObjects(objects: Iterable<Uint8Array>): Set<number> {
    const all = new Set<number>()
    for (const object of objects) {
      const serials = this.#serials.get(object) ?? findSerials(object)
      this.#serials.set(object, serials)
      for (const serial of serials) all.add(serial)
    }
    return all
  }

  /** S11: every acknowledged record that nobody requested to delete has a copy. */
  check(
    cluster: string,
    expected: Served,
    disks: readonly LogDirFiles[],
    objects: Iterable<Uint8Array>,
  ): void {
    const stored = new Set([...this.inObjects(objects), ...serialsOnDisks(disks)])
    for (const [record, offset] of expected)
      if (isCommitted(record) && !stored.has(record.serial))
        violated('S11', `the last copy of ${record.partition}@${offset} of ${cluster} was deleted`)
  }
}
