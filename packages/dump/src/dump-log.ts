import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Writable } from 'node:stream'
import { parsePartitionDirectoryName } from '@trimaran/log/formats'
import { CliError, UsageError } from '@trimaran/common/tool'
import { printWarning } from '@trimaran/terminal/output'
import { walkBatches } from './batch-walk.ts'
import { DumpContext, type DumpLogOptions } from './dump-run.ts'
import { dumpIndex } from './index-dump.ts'
import { withReadErrors, ReadOnlyFile } from './read-only-file.ts'
import { parseBaseOffset } from './script-log.ts'
import { dumpSegment } from './segment-dump.ts'
import { dumpSmallFile } from './small-files.ts'
import { OutputClosedError, TextOutput } from './text-output.ts'

const indexSuffix = /\.(index|timeindex)$/

/**
 * Dumps log files, partition directories or entire data directories. Nothing is written or locked,
 * so it is safe on a running node.
 * @throws CliError after printing everything, if corruption was found
 */
export async function dumpLog(
  paths: readonly string[],
  options: DumpLogOptions,
  stdout: Writable = process.stdout,
): Promise<void> {
  const output = new TextOutput(stdout)
  const run = new DumpContext(options, output)
  try {
    try {
      for (const path of paths) {
        if (!run.isDone) await dumpPath(path, run)
      }
    } finally {
      await output.flush()
    }
  } catch (error) {
    if (error instanceof OutputClosedError) return
    throw error
  }
  const { problemCount } = run
  if (problemCount > 0) {
    const locations = problemCount === 1 ? '1 location' : `${problemCount} locations`
    throw new CliError(`Found corruption in ${locations}.`)
  }
}

async function dumpPath(path: string, run: DumpContext): Promise<void> {
  if (run.options.metadata === true)
    return (await import('./metadata-dump.ts')).dumpMetadata(path, run)
  const stats = withReadErrors(path, () => statSync(path))
  if (!stats.isDirectory()) return dumpFile(path, run)
  const names = withReadErrors(path, () => readdirSync(path)).toSorted()
  const segments = names.filter(name => name.endsWith('.log')).map(name => join(path, name))
  const partitions = names.filter(name => parsePartitionDirectoryName(name) !== null)
  if (segments.length > 0) return dumpPartition(segments, run)
  if (parsePartitionDirectoryName(basename(path)) !== null) return
  if (partitions.length === 0) {
    throw new CliError(
      `${path} contains no log. Specify a segment file, a partition directory or a data directory.`,
    )
  }
  const { printData, deep, fromOffset, maxBatches } = run.options
  if ((printData ?? deep ?? fromOffset ?? maxBatches) !== undefined) {
    printWarning(
      `${path} is a data directory, so only one summary line per partition is printed. Record and batch options require a partition directory, such as ${join(path, partitions[0] ?? '')}.`,
    )
  }
  for (const name of partitions) {
    const directory = join(path, name)
    await continueOnError(directory, run, () => checkPartition(directory, run))
  }
}

async function dumpPartition(segments: readonly string[], run: DumpContext): Promise<void> {
  const { fromOffset = 0 } = run.options
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1]
    if (run.isDone) return
    if (next !== undefined && parseBaseOffset(next) <= fromOffset) continue
    await continueOnError(segment, run, () =>
      (run.checksIndexes ? dumpSegmentIndexes : dumpSegment)(segment, run),
    )
  }
}

/**
 * Reports an unreadable file and continues. Files that have disappeared are ignored, since a
 * running node deletes expired segments.
 */
async function continueOnError(
  path: string,
  run: DumpContext,
  action: () => Promise<void>,
): Promise<void> {
  try {
    await action()
  } catch (error) {
    if (!(error instanceof CliError)) throw error
    if (!isDeleted(path)) run.reportProblem(path, null, error.message)
  }
}

function isDeleted(path: string): boolean {
  try {
    statSync(path)
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT'
  }
}

/**
 * Dumps the index files that exist. A running node keeps the active segment's indexes in memory.
 */
async function dumpSegmentIndexes(segment: string, run: DumpContext): Promise<void> {
  for (const suffix of ['.index', '.timeindex']) {
    const path = segment.replace(/\.log$/, suffix)
    if (existsSync(path)) await dumpIndex(path, run)
  }
}

async function dumpFile(path: string, run: DumpContext): Promise<void> {
  if (indexSuffix.test(path)) return dumpIndex(path, run)
  if (/\.(log|checkpoint)(\.\w+)?$/.test(path)) {
    return run.checksIndexes ? dumpSegmentIndexes(path, run) : dumpSegment(path, run)
  }
  if (!dumpSmallFile(path, run)) {
    throw new UsageError(`${path} is not a log file: its name matches no known file type.`)
  }
}

/** Prints one summary line for the partition, and one line per corrupt location. */
async function checkPartition(directory: string, run: DumpContext): Promise<void> {
  const names = withReadErrors(directory, () => readdirSync(directory)).toSorted()
  const segments = names.filter(name => name.endsWith('.log')).map(name => join(directory, name))
  const problemsBefore = run.problemCount
  const sum: PartitionTotals = {
    firstOffset: null,
    endOffset: null,
    batchCount: 0,
    recordCount: 0,
    sizeBytes: 0,
  }
  for (const segment of segments) {
    await continueOnError(segment, run, async () => addSegment(segment, sum, run))
    if (run.needsFlush) await run.flush()
  }
  const problemCount = run.problemCount - problemsBefore
  run.print({ kind: 'partition', directory, segmentCount: segments.length, ...sum, problemCount })
  await run.flush()
}

interface PartitionTotals {
  firstOffset: number | null
  endOffset: number | null
  batchCount: number
  recordCount: number
  sizeBytes: number
}

function addSegment(path: string, sum: PartitionTotals, run: DumpContext): void {
  const file = new ReadOnlyFile(path)
  try {
    sum.sizeBytes += file.sizeBytes
    for (const step of walkBatches(file, parseBaseOffset(path))) {
      if (step.kind === 'corrupt') run.reportProblem(path, step.position, step.problem)
      else {
        sum.batchCount++
        sum.recordCount += step.header.recordCount
        sum.firstOffset ??= step.header.baseOffset
        sum.endOffset = step.header.lastOffset + 1
      }
    }
  } finally {
    file.close()
  }
}
