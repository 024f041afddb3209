import type { NodeId, Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'

/** The value history of one key in a coordinator's log, with the offset of each update. */
export class Timeline<T> {
  readonly log: CommittedLog
  readonly #steps: { readonly offset: Offset; readonly value: T }[]
  last: T

  constructor(log: CommittedLog, first: T) {
    this.log = log
    this.#steps = [{ offset: -1, value: first }]
    this.last = first
  }

  add(offset: Offset, value: T): void {
    this.#steps.push({ offset, value })
    this.last = value
  }

  /** Returns the node's high watermark, which is stale on a deposed coordinator. */
  knownTo(nodeId: NodeId): Offset {
    return this.log.mirrors.get(nodeId)?.highWatermark ?? 0
  }

  /** Returns the value in effect just before `offset`, followed by all later values. */
  since(offset: Offset): T[] {
    const first = this.#steps.findLastIndex(step => step.offset < offset)
    return this.#steps.slice(first).map(({ value }) => value)
  }
}
