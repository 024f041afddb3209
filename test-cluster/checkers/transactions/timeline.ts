import type { NodeId, Offset } from '@trimaran/common'
import type { CommittedLog } from '../committed-log.ts'

/** The values that one key of a coordinator's log has had, each with the offset of the record that brought it. */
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

  /** Returns the node's high watermark. A deposed coordinator answers from an older one than its successor. */
  knownTo(nodeId: NodeId): Offset {
    return this.log.mirrors.get(nodeId)?.highWatermark ?? 0
  }

  /** Returns the value that the records below `offset` give, followed by all later ones. */
  since(offset: Offset): T[] {
    const first = this.#steps.findLastIndex(step => step.offset < offset)
    return this.#steps.slice(first).map(({ value }) => value)
  }
}
