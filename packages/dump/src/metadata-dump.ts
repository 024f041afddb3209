import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { brokerConfigDef, decodeRecords, type MetadataRecord } from '@trimaran/metadata'
import { readQuorum, type QuorumItem } from '@trimaran/storage/quorum-store/quorum-reader'
import { CliError } from '@trimaran/common/tool'
import type { DumpContext } from './dump-run.ts'

/** Prints the snapshot and the log of the metadata quorum, one record per line. */
export async function dumpMetadata(path: string, run: DumpContext): Promise<void> {
  const directory = [join(path, 'quorum'), path].find(each => existsSync(join(each, 'level')))
  if (directory === undefined) {
    throw new CliError(
      `${path} has no metadata log. Specify the metadata.log.dir directory, or a data directory that contains "quorum".`,
    )
  }
  for await (const item of readQuorum(directory)) {
    if (item.kind === 'problem') run.reportProblem(directory, null, item.message)
    else if (item.kind === 'snapshot') {
      const { endOffset, epoch } = item.id
      const snapshot = { kind: 'snapshot', endOffset }
      run.print({ kind: 'metadata', offset: null, epoch, record: snapshot })
      run.print({
        kind: 'metadata',
        offset: null,
        epoch,
        record: controlRecord('voters', item.voters),
      })
      await putRecords(directory, { offset: null, epoch }, item.records, run)
    } else if (item.kind === 'entry') await putEntry(directory, item, run)
    if (run.isDone) return
    if (run.needsFlush) await run.flush()
  }
}

async function putEntry(
  directory: string,
  { offset, entry }: Extract<QuorumItem, { readonly kind: 'entry' }>,
  run: DumpContext,
): Promise<void> {
  if (offset < (run.options.fromOffset ?? 0)) return
  const { epoch, kind, payload } = entry
  run.countBatch()
  if (kind === 'data') return putRecords(directory, { offset, epoch }, payload, run)
  run.print({ kind: 'metadata', offset, epoch, record: controlRecord(kind, payload) })
}

interface EntryPosition {
  readonly offset: number | null
  readonly epoch: number
}

async function putRecords(
  directory: string,
  position: EntryPosition,
  payload: Uint8Array,
  run: DumpContext,
): Promise<void> {
  let records: readonly MetadataRecord[]
  try {
    records = decodeRecords(payload)
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    const where = position.offset === null ? 'the snapshot' : `entry ${position.offset}`
    return run.reportProblem(directory, null, `${where}: ${error.message}`)
  }
  for (const record of records) {
    run.print({ kind: 'metadata', ...position, record: withoutSecrets(record) })
    if (run.needsFlush) await run.flush()
  }
}

const hidden = '[hidden]'

/**
 * Redacts passwords and SCRAM keys, which would allow offline password guessing and impersonating
 * the broker.
 */
export function withoutSecrets(record: MetadataRecord): { readonly kind: string } {
  if (record.kind === 'scramDecoyKey') return { kind: record.kind }
  const isSecret =
    record.kind === 'config' &&
    record.resourceType === 'broker' &&
    record.value !== null &&
    brokerConfigDef(record.key)?.sensitive !== false
  const secrets =
    record.kind === 'scramCredential'
      ? { salt: hidden, storedKey: hidden, serverKey: hidden }
      : isSecret
        ? { value: hidden }
        : {}
  return { ...record, ...secrets }
}

/** Raft control entries are stored as JSON and are shown unchanged. */
function controlRecord(kind: string, payload: Uint8Array): { readonly kind: string } {
  const text = Buffer.from(payload).toString('latin1')
  try {
    return { kind, ...(JSON.parse(text) as object) }
  } catch {
    return { kind, text } as { readonly kind: string }
  }
}
