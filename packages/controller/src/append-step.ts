import type { Offset, Steps } from '@trimaran/common'
import { type AuditHeader, Delta, type MetadataRecord } from '@trimaran/metadata'
import { type ChangeStep, type Cluster, recordsPerEntryMax } from './cluster.ts'
import type { AuditedLog, HeaderForRange, WriteTrigger } from './events/audit-header-builder.ts'
import { assertReadable } from './configs/format-version.ts'
import { type Term, trackAppendedRecord } from './term.ts'

/** The leader's interface to the metadata log. An entry's header says why it was written. */
export interface MetadataLog extends AuditedLog {
  /** Appends one entry atomically. Returns null if this node is not the leader. */
  append(
    records: readonly MetadataRecord[],
    header: AuditHeader,
  ): { readonly offset: Offset; readonly endOffset: Offset } | null
}

/**
 * Appends a step's records. The result is false if this node is not the quorum leader. Each entry
 * is replayed first, so that an invalid record never reaches the log.
 *
 * The first entry is appended without yielding, unless it is a large user operation, because a
 * decision may depend on its offset. Nothing yields after the last one.
 */
export function* appendStep(
  { log, term, cluster }: { log: MetadataLog; term: Term; cluster: Cluster },
  trigger: WriteTrigger,
  step: ChangeStep,
  entryMax: number,
): Steps<boolean> {
  const { records } = step
  if (records.length === 0) {
    if (trigger.kind === 'nextStep' && step.unfinished !== undefined) return true
    // An entry with only an audit header changes no metadata, so no response waits for it.
    const header = term.auditHeaders.headerForEmptyEntry(term.view, trigger)
    if (header !== null) log.append([], header)
    return true
  }
  let headerForRange: HeaderForRange | undefined
  for (let position = 0; position < records.length; position += entryMax) {
    if (position > 0) yield
    const entry = records.slice(position, position + entryMax)
    const delta = new Delta(term.view)
    for (const [index, record] of entry.entries()) {
      if (index > 0 && index % recordsPerEntryMax === 0) yield
      assertReadable(delta.view.formatVersion, record)
      delta.replay(record)
    }
    headerForRange ??= term.auditHeaders.headersForStep(term.view, trigger, step)
    const appended = log.append(entry, headerForRange(position, position + entry.length))
    if (appended === null) return false
    for (const record of entry) trackAppendedRecord(cluster, term.sessions, record, appended.offset)
    term.view = delta.apply(appended.endOffset)
    cluster.index.updateTo(term.view)
    term.pendingEnd = appended.endOffset
  }
  return true
}
