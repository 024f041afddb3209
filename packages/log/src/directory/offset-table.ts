import { type Offset, concatBytes, type Steps } from '@trimaran/common'
import {
  type CheckpointEntry,
  encodeText,
  formatOffsetFile,
  formatOffsetLines,
} from './checkpoints.ts'

/** Encoding a chunk takes about 30 µs. */
export const entriesPerChunk = 128

interface Entry extends CheckpointEntry {
  offset: Offset
  readonly chunk: Chunk
}

interface Chunk {
  readonly entries: Entry[]
  /** Null if an entry has changed since the chunk was encoded. */
  bytes: Uint8Array | null
}

const encodeChunk = (chunk: Chunk): Uint8Array =>
  (chunk.bytes ??= encodeText(formatOffsetLines(chunk.entries)))

/**
 * The entries of a checkpoint file, in insertion order. The whole file is rewritten every few
 * seconds, so the table keeps the encoded lines and encodes only the chunks that have changed.
 */
export class OffsetTable {
  readonly #byTopic = new Map<string, Map<number, Entry>>()
  readonly #chunks = new Set<Chunk>()
  #lastChunk: Chunk = { entries: [], bytes: null }

  get(topicName: string, partition: number): Offset | undefined {
    return this.#byTopic.get(topicName)?.get(partition)?.offset
  }

  set(topicName: string, partition: number, offset: Offset): void {
    const entry = this.#byTopic.get(topicName)?.get(partition) ?? this.#add(topicName, partition)
    entry.offset = offset
    entry.chunk.bytes = null
  }

  /** Returns false if there was no entry. */
  delete(topicName: string, partition: number): boolean {
    const partitions = this.#byTopic.get(topicName)
    const entry = partitions?.get(partition)
    if (partitions === undefined || entry === undefined) return false
    partitions.delete(partition)
    if (partitions.size === 0) this.#byTopic.delete(topicName)
    const { chunk } = entry
    chunk.entries.splice(chunk.entries.indexOf(entry), 1)
    chunk.bytes = null
    if (chunk.entries.length === 0) this.#chunks.delete(chunk)
    return true
  }

  *entries(): Generator<CheckpointEntry> {
    for (const chunk of this.#chunks) yield* chunk.entries.slice()
  }

  /** Takes a step per changed chunk, so that `encode` only has to concatenate the chunks. */
  *encodeChanges(): Steps {
    for (const chunk of this.#chunks) if (chunk.bytes === null) yield void encodeChunk(chunk)
  }

  encode(): Uint8Array {
    let count = 0
    const parts = Array.from(this.#chunks, chunk => {
      count += chunk.entries.length
      return encodeChunk(chunk)
    })
    return formatOffsetFile(count, concatBytes(parts))
  }

  #add(topicName: string, partition: number): Entry {
    if (this.#lastChunk.entries.length === entriesPerChunk)
      this.#lastChunk = { entries: [], bytes: null }
    const entry = { topicName, partition, offset: 0, chunk: this.#lastChunk }
    entry.chunk.entries.push(entry)
    this.#chunks.add(entry.chunk)
    this.#byTopic.set(topicName, (this.#byTopic.get(topicName) ?? new Map()).set(partition, entry))
    return entry
  }
}
