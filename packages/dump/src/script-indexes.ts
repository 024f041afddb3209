/** Prints `.index` and `.timeindex` files in the format of `kafka-dump-log.sh`. */
import { CliError } from '@trimaran/common/tool'
import {
  siblingPath,
  checkedOffsetEntries,
  checkedTimeEntries,
  checkIndexSanity,
} from './index-checks.ts'
import { ReadOnlyFile } from './read-only-file.ts'
import type { DumpLogErrors } from './script-report.ts'
import type { TextOutput } from './text-output.ts'

export interface IndexScriptOptions {
  readonly sanityOnly: boolean
  readonly verifyOnly: boolean
  readonly maxMessageSize: number
}

export async function dumpIndexAsKafka(
  path: string,
  options: IndexScriptOptions,
  output: TextOutput,
  report: DumpLogErrors,
): Promise<void> {
  const { sanityOnly, verifyOnly, maxMessageSize } = options
  new ReadOnlyFile(siblingPath(path, '.log')).close()
  if (sanityOnly) {
    const verdict = checkIndexSanity(path) === 0 ? 'is empty' : 'passed sanity check'
    return output.line(`${path} ${verdict}.`)
  }
  let isEmpty = true
  for (const { offset, position, lastOffset } of checkedOffsetEntries(path, maxMessageSize)) {
    isEmpty = false
    if (lastOffset === null) {
      throw new CliError(
        `${path} maps offset ${offset} to byte ${position} of the log, but there is no complete batch of at most ${maxMessageSize} bytes at that position.`,
      )
    }
    if (lastOffset !== offset) report.indexMismatch(path, offset, lastOffset)
    if (!verifyOnly) output.line(`offset: ${offset} position: ${position}`)
    if (output.isFull) await output.flush()
  }
  if (isEmpty) output.line(`${path} is empty.`)
}

export async function dumpTimeIndexAsKafka(
  path: string,
  options: IndexScriptOptions,
  output: TextOutput,
  report: DumpLogErrors,
): Promise<void> {
  if (options.sanityOnly) {
    checkIndexSanity(path)
    return output.line(`${path} passed sanity check.`)
  }
  let previousMs = -1n
  for (const entry of checkedTimeEntries(path)) {
    const { timestampMs, offset, lastOffset, batchTimestampMs } = entry
    if (batchTimestampMs === null) report.notFound(path, offset, lastOffset ?? -1)
    else {
      if (batchTimestampMs !== timestampMs) report.timeMismatch(path, timestampMs, batchTimestampMs)
      if (previousMs >= timestampMs) report.timeOutOfOrder(path, timestampMs, previousMs)
    }
    if (!options.verifyOnly) output.line(`timestamp: ${timestampMs} offset: ${offset}`)
    if (output.isFull) await output.flush()
    previousMs = timestampMs
  }
}
