import type { NodeId, Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'
import type { StoredBatch } from '../stored-batch.ts'
import { violated } from '../violation.ts'
import { readOffset } from './records.ts'
import { Timeline } from './timeline.ts'

interface Position {
  /** The committed offset, or -1 if there is none. */
  readonly offset: Offset
  /** The offset of its record in `__consumer_offsets`. */
  readonly writtenAt: Offset
  /** The offsets of the records that belong to open transactions. */
  readonly pending: readonly Offset[]
}

const none: Position = { offset: -1, writtenAt: -1, pending: [] }

/** An OffsetFetch with `requireStable` that was sent for one partition. */
export interface PendingOffsetFetch {
  /** False if the node was missing committed records, for example as a deposed coordinator. */
  readonly isCurrent: boolean
  onResponse(offset: Offset | 'unstable'): void
}

/**
 * Replays the committed records of `__consumer_offsets`.
 *
 * - T7: a transactional offset takes effect when its marker commits it, unless a later record has
 *   the same key.
 * - V6: an offset is unstable exactly while an open transaction has written to its key.
 */
export class GroupOffsets {
  readonly #positions = new Map<string, Timeline<Position>>()
  readonly #mark: (name: string) => void

  constructor(mark: (name: string) => void) {
    this.#mark = mark
  }

  committed(key: string): Offset {
    return this.#positions.get(key)?.last.offset ?? -1
  }

  commit(log: CommittedLog, batch: StoredBatch): void {
    const sources = batch.marker === null ? [batch] : (log.spans.of(batch)?.data ?? [])
    for (const record of sources.flatMap(({ records }) => records)) {
      const read = readOffset(record)
      if (read === null) continue
      const positions = this.#positions.get(read.key) ?? new Timeline(log, none)
      this.#positions.set(read.key, positions)
      positions.add(batch.baseOffset, this.#next(positions.last, batch, read.offset, record.offset))
    }
  }

  #next(
    before: Position,
    { isTransactional, marker }: StoredBatch,
    offset: Offset,
    writtenAt: Offset,
  ): Position {
    if (!isTransactional) return { offset, writtenAt, pending: offset < 0 ? [] : before.pending }
    if (marker === null) return { ...before, pending: [...before.pending, writtenAt] }
    const pending = before.pending.filter(at => at !== writtenAt)
    if (marker.isCommit && writtenAt > before.writtenAt) return { offset, writtenAt, pending }
    if (marker.isCommit) this.#mark('offsets: a later plain commit stands')
    return { ...before, pending }
  }

  /**
   * The response must match a state between the node's current high watermark and the committed
   * offset when the response arrives.
   */
  beginRequest(nodeId: NodeId, key: string): PendingOffsetFetch {
    const known = this.#positions.get(key)
    const from = known?.knownTo(nodeId) ?? 0
    return {
      isCurrent: known === undefined || known.since(from).length === 1,
      onResponse: reported => {
        const validOffsets = (this.#positions.get(key)?.since(from) ?? [none]).map(
          ({ offset, pending }) => (pending.length > 0 ? 'unstable' : offset),
        )
        if (validOffsets.includes(reported)) return
        violated(
          reported === 'unstable' ? 'V6' : 'T7',
          `node ${nodeId} reports ${key} as ${reported}, but the log has ${validOffsets.join(', then ')}`,
        )
      },
    }
  }
}
