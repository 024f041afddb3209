import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { verifyCrc, corruptionError, withCrc } from './quorum-log-codec.ts'
import { diskError } from '../disk-errors.ts'
import { syncDirectoryAt } from '../sync-directory.ts'

/**
 * The file has two slots in different sectors, written alternately, so a power loss corrupts at
 * most one.
 */
const slotBytes = 512
const slotContentBytes = 12

/**
 * A separately fsynced file next to the database that holds the sequence number of the last durable
 * write. A database without that write has lost acknowledged data.
 */
export class DurableMarker {
  readonly #fd: number
  readonly #path: string
  #nextSlot: 0 | 1 = 0
  #targetSequence: number
  #writtenSequence: number
  #writing: Promise<void> | null = null

  /**
   * Returns null if there is no marker. Throws CORRUPT if the file exists but has no valid slot.
   */
  static read(path: string): number | null {
    let bytes: Buffer
    try {
      bytes = fs.readFileSync(path)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
      throw diskError('read', path, error)
    }
    const slots = [0, slotBytes].flatMap(position => {
      try {
        const content = verifyCrc(bytes.subarray(position, position + slotContentBytes), 'marker')
        return [content.readUInt32BE(0) * 2 ** 32 + content.readUInt32BE(4)]
      } catch {
        return []
      }
    })
    if (slots.length === 0) throw corruptionError(`${path} has no valid slot`)
    return Math.max(...slots)
  }

  /** Creates or replaces the file with `sequence`, synchronously and durably. */
  constructor(path: string, sequence: number) {
    this.#path = path
    this.#targetSequence = sequence
    this.#writtenSequence = sequence
    try {
      const slot = encodeSlot(sequence)
      const both = Buffer.alloc(slotBytes + slotContentBytes)
      both.set(slot, 0)
      both.set(slot, slotBytes)
      const temporary = `${path}.tmp`
      this.#fd = fs.openSync(temporary, 'w+')
      fs.writeSync(this.#fd, both, 0, both.length, 0)
      fs.fsyncSync(this.#fd)
      renamePathSync(temporary, path)
      syncDirectoryAt(dirname(path))
    } catch (error) {
      throw diskError('write', path, error)
    }
  }

  /**
   * Records that `sequence` is durable in the database. Raft does not wait for this: a loss would
   * go undetected only if power failed within that fraction of a millisecond and the last write was
   * also corrupted.
   */
  advance(sequence: number): Promise<void> {
    this.#targetSequence = Math.max(this.#targetSequence, sequence)
    this.#writing ??= this.#catchUp().finally(() => {
      this.#writing = null
    })
    return this.#writing
  }

  async close(): Promise<void> {
    // Any failure was already reported to the caller of `advance`.
    await this.#writing?.catch(() => {})
    fs.closeSync(this.#fd)
  }

  async #catchUp(): Promise<void> {
    while (this.#writtenSequence < this.#targetSequence) {
      const sequence = this.#targetSequence
      const slot = encodeSlot(sequence)
      const position = this.#nextSlot * slotBytes
      this.#nextSlot = this.#nextSlot === 0 ? 1 : 0
      await new Promise<void>((resolve, reject) => {
        const onComplete = (error: NodeJS.ErrnoException | null): void => {
          if (error === null) resolve()
          else reject(diskError('write', this.#path, error))
        }
        fs.write(this.#fd, slot, 0, slot.length, position, error => {
          if (error === null) fs.fdatasync(this.#fd, onComplete)
          else onComplete(error)
        })
      })
      this.#writtenSequence = sequence
    }
  }
}

function encodeSlot(sequence: number): Buffer {
  const content = Buffer.alloc(8)
  content.writeUInt32BE(Math.floor(sequence / 2 ** 32), 0)
  content.writeUInt32BE(sequence % 2 ** 32, 4)
  return withCrc(content)
}
