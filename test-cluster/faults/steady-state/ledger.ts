/** Records what the applications wrote and read, and compares that with the final logs. */

export interface LoggedRecord {
  readonly topic: string
  readonly partition: number
  /** Negative if the client did not learn it. */
  readonly offset: number
  readonly key: string
  /** Unique within a run. */
  readonly value: string
}

/** One send, or one transaction. */
export interface Write {
  /** `aborted` means that no commit was requested, and `unknown` that the request failed. */
  readonly outcome: 'acknowledged' | 'aborted' | 'unknown'
  readonly records: readonly LoggedRecord[]
}

export interface LogCheck {
  readonly violations: string[]
  readonly verifiedCount: number
  /** Acknowledged records that compaction removed in favor of a later one. */
  readonly compactedCount: number
}

const describe = ({ value, topic, partition, offset }: LoggedRecord): string =>
  `${value} (${topic}-${partition}, offset ${offset})`

const keyOf = ({ topic, partition, key }: LoggedRecord): string => `${topic}-${partition} ${key}`

export class Ledger {
  readonly writes: Write[] = []
  readonly #readByGroup = new Map<string, Set<string>>()

  addRead(group: string, values: readonly string[]): void {
    const read = this.#readByGroup.get(group) ?? new Set()
    this.#readByGroup.set(group, read)
    for (const value of values) read.add(value)
  }

  /** Describes the acknowledged records of the first `writeCount` writes that a group lacks. */
  unread(group: string, topics: readonly string[], writeCount: number): string[] {
    const read = this.#readByGroup.get(group)
    return this.#recordsWith('acknowledged', writeCount)
      .filter(({ topic, value }) => topics.includes(topic) && read?.has(value) !== true)
      .map(describe)
  }

  abortedReads(): string[] {
    const aborted = this.#recordsWith('aborted', this.writes.length)
    return [...this.#readByGroup].flatMap(([group, read]) =>
      aborted
        .filter(({ value }) => read.has(value))
        .map(record => `group ${group} read the aborted record ${describe(record)}`),
    )
  }

  /** `log` must have been read with `read_committed`, after the first `writeCount` writes ended. */
  checkLog(log: readonly LoggedRecord[], writeCount: number, compactedTopic: string): LogCheck {
    const violations: string[] = []
    const byValue = new Map<string, LoggedRecord>()
    const lastOffsetByKey = new Map<string, number>()
    for (const record of log) {
      if (byValue.has(record.value)) violations.push(`${describe(record)} is a duplicate`)
      byValue.set(record.value, record)
      if (record.topic === compactedTopic) lastOffsetByKey.set(keyOf(record), record.offset)
    }
    let verifiedCount = 0
    let compactedCount = 0
    for (const record of this.#recordsWith('acknowledged', writeCount)) {
      const found = byValue.get(record.value)
      if (found === undefined) {
        if ((lastOffsetByKey.get(keyOf(record)) ?? -Infinity) > record.offset) compactedCount++
        else violations.push(`${describe(record)} is lost`)
      } else if (keyOf(found) === keyOf(record) && [found.offset, -1].includes(record.offset))
        verifiedCount++
      else violations.push(`${describe(record)} has moved to ${describe(found)}`)
    }
    for (const record of this.#recordsWith('aborted', writeCount))
      if (byValue.has(record.value)) violations.push(`${describe(record)} is aborted but readable`)
    for (const { outcome, records } of this.writes.slice(0, writeCount)) {
      const present = records.filter(({ value }) => byValue.has(value))
      if (outcome === 'unknown' && present.length > 0 && present.length < records.length)
        violations.push(`the transaction of ${present.map(describe).join()} is partly committed`)
    }
    return { violations, verifiedCount, compactedCount }
  }

  #recordsWith(outcome: Write['outcome'], writeCount: number): LoggedRecord[] {
    return this.writes
      .slice(0, writeCount)
      .flatMap(write => (write.outcome === outcome ? write.records : []))
  }
}

/** Checks that a schema ID never changes its meaning, and that a schema never changes its ID. */
export class SchemaIds {
  readonly violations: string[] = []
  readonly schemaById = new Map<number, string>()
  readonly #idBySchema = new Map<string, number>()

  observe(id: number, schema: string): void {
    const knownSchema = this.schemaById.get(id) ?? schema
    const knownId = this.#idBySchema.get(schema) ?? id
    if (knownSchema !== schema) this.violations.push(`ID ${id} was ${knownSchema}, then ${schema}`)
    else if (knownId !== id) this.violations.push(`${schema} had ID ${knownId}, then ${id}`)
    else {
      this.schemaById.set(id, schema)
      this.#idBySchema.set(schema, id)
    }
  }
}

/** Committed offsets by group and partition. */
export type CommittedOffsets = ReadonlyMap<string, number>

export function offsetRegressions(before: CommittedOffsets, after: CommittedOffsets): string[] {
  return [...before]
    .filter(([name, offset]) => (after.get(name) ?? -1) < offset)
    .map(([name, offset]) => `${name} went from ${offset} to ${after.get(name) ?? 'none'}`)
}
