/**
 * Marks the truncated tails that a planned leader change has left. Their `stray.json` cannot tell,
 * because a node that has restarted does not know why it lost a leadership. Its journal does.
 */
import { dirname, resolve } from 'node:path'
import { EventHistory, type HistoryEvent } from '@trimaran/diagnostics/event-history'
import { isAbout } from '@trimaran/diagnostics/incidents'
import { readJournal } from '@trimaran/server/journal/read-files'
import { printWarning } from '@trimaran/terminal/output'
import type { StrayDirectory } from './stray-directories.ts'

/** The event follows the creation of the directory, once the records have been copied to it. */
const copyMsMax = 60_000
const roundingMs = 1

function isAfterHandover({ metadata }: StrayDirectory, truncations: readonly HistoryEvent[]) {
  const { topic, partition, setAsideAtMs } = metadata
  const candidates = truncations.filter(
    each =>
      setAsideAtMs !== null &&
      setAsideAtMs <= (each.lastTime ?? each.time) + roundingMs &&
      setAsideAtMs > each.time - copyMsMax &&
      isAbout(each, { topic, partition }),
  )
  const isHarmless = (event: HistoryEvent): boolean =>
    event.kind === 'log.truncated' &&
    event.isAfterHandover === true &&
    event.facts.acknowledgedRecords === undefined
  return candidates.length > 0 && candidates.every(isHarmless)
}

/** A failing disk must not prevent the restore of the records that are still readable. */
const readJournalOrWarn = (logDir: string) =>
  readJournal(logDir).catch((error: unknown) => {
    if (!(error instanceof Error && 'syscall' in error)) throw error
    printWarning(`Cannot read the journal in ${logDir}: ${error.message}`)
    return []
  })

export async function markPlannedTails(
  directories: readonly StrayDirectory[],
): Promise<StrayDirectory[]> {
  const tails = directories.filter(({ metadata }) => metadata.reason === 'tail')
  const planned = new Set<StrayDirectory>()
  for (const [logDir, own] of Map.groupBy(tails, ({ path }) => dirname(resolve(path)))) {
    const { events } = new EventHistory(await readJournalOrWarn(logDir))
    const truncations = events.filter(({ kind }) => kind === 'log.truncated')
    for (const each of own) if (isAfterHandover(each, truncations)) planned.add(each)
  }
  return directories.map(each => (planned.has(each) ? { ...each, isAfterHandover: true } : each))
}
