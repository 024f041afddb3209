import { CliError } from '@trimaran/common/tool'
import type { DumpContext } from './dump-run.ts'
import { checkedOffsetEntries, checkedTimeEntries, checkIndexSanity } from './index-checks.ts'
import { ReadOnlyFile } from './read-only-file.ts'

/**
 * Prints the entries of an `.index` or `.timeindex` file, and reports those that do not match the
 * log.
 */
export async function dumpIndex(path: string, run: DumpContext): Promise<void> {
  const file = new ReadOnlyFile(path)
  run.print({ kind: 'file', path, sizeBytes: file.sizeBytes })
  file.close()
  try {
    checkIndexSanity(path)
    if (run.options.indexSanityCheck === true) return
    await (path.endsWith('.timeindex') ? dumpTimes(path, run) : dumpOffsets(path, run))
  } catch (error) {
    if (!(error instanceof CliError)) throw error
    run.reportProblem(path, null, error.message)
  }
}

async function dumpOffsets(path: string, run: DumpContext): Promise<void> {
  for (const { offset, position, lastOffset } of checkedOffsetEntries(path, Infinity)) {
    if (run.options.verifyIndexOnly !== true) run.print({ kind: 'indexEntry', offset, position })
    if (lastOffset !== offset) {
      const found =
        lastOffset === null ? 'there is no complete batch' : `the batch there ends at ${lastOffset}`
      run.reportProblem(
        path,
        null,
        `offset ${offset} should be at byte ${position} of the log, but ${found}`,
      )
    }
    if (run.needsFlush) await run.flush()
  }
}

async function dumpTimes(path: string, run: DumpContext): Promise<void> {
  for (const entry of checkedTimeEntries(path)) {
    const { offset, batchTimestampMs } = entry
    const timestampMs = Number(entry.timestampMs)
    if (run.options.verifyIndexOnly !== true) run.print({ kind: 'timeEntry', timestampMs, offset })
    if (batchTimestampMs === null) {
      run.reportProblem(path, null, `no batch of the log ends at offset ${offset}`)
    } else if (batchTimestampMs !== entry.timestampMs) {
      const indexed = `the index has timestamp ${entry.timestampMs} for offset ${offset}`
      run.reportProblem(path, null, `${indexed}, but the batch has ${batchTimestampMs}`)
    }
    if (run.needsFlush) await run.flush()
  }
}
