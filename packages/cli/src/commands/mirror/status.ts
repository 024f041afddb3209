import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import { describeMissed } from '@trimaran/mirror/copy/missed-offsets'
import { formatLag } from '@trimaran/mirror/copy/progress'
import { listNames } from '@trimaran/mirror/rejection'
import { mirrorStatus, type TopicStatus } from '@trimaran/mirror/status'
import { findUnconfirmed } from '@trimaran/mirror/target-state'
import { printJson, printLine, red, table } from '@trimaran/terminal/output'
import type { MirrorCommandOptions } from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'

function* findNotes({ name, state, step, partitions }: TopicStatus) {
  const unfinished = (command: string): string =>
    `${name}: trimaran mirror ${command} has not finished. Run it again if it was interrupted.`
  const command = state === 'frozen' ? 'back' : step && state === 'mirroring' ? 'promote' : null
  if (state === 'preparing') yield unfinished('run')
  else if (command && step === 'cancelling') yield unfinished(`${command} --cancel`)
  else if (command)
    yield `${unfinished(command)} Until then, or until --cancel, both clusters may reject writes.`
  yield* describeMissed(partitions.map(each => ({ missedOffsets: 0, ...each, topic: name })))
  for (const { partition, blockingTransaction, deletedOffsets } of partitions) {
    if (blockingTransaction) yield `${name}-${partition}: ${blockingTransaction}`
    if (deletedOffsets)
      yield `${name}-${partition}: the source has deleted ${formatCount(deletedOffsets, 'offset')} that it gained after the promotion. They may have been transaction markers, replayed records or writes of an application.`
  }
}

function toRow({ name, state, partitions }: TopicStatus) {
  if (state !== 'mirroring') return [name, state, '-', '-']
  const lag = partitions.reduce((sum, each) => sum + (each.lag ?? Number.NaN), 0)
  const stoppedCount = partitions.filter(each => each.stop).length
  const lagText = Number.isNaN(lag) ? 'unknown' : formatNumber(lag)
  return [name, state, lagText, `${stoppedCount} of ${partitions.length}`]
}

function findErrors({ name, partitions }: TopicStatus): string[] {
  const namesOf = (list: typeof partitions): string =>
    listNames(list.map(each => `${name}-${each.partition}`))
  const errors = [...new Set(partitions.flatMap(each => each.stop?.message ?? []))]
  for (const [problem, affected] of Map.groupBy(partitions, each => each.problem))
    if (problem) errors.push(`${namesOf(affected)}: ${problem}`)
  for (const { partition, laterWrites, copiedOffset } of partitions) {
    if (!laterWrites) continue
    errors.push(
      `${name}-${partition}: the source has grown by ${formatCount(laterWrites, 'offset')} since ` +
        'the promotion. Move any remaining producers to the target, and inspect the source ' +
        `from offset ${copiedOffset} on. Records that trimaran mirror back wrote there are ` +
        'already on the target, but any others are not.',
    )
  }
  return errors
}

export async function status(
  options: MirrorCommandOptions & { readonly topic: readonly string[] },
): Promise<void> {
  const result = await withMirror(options, context => mirrorStatus(context, options.topic))
  const { topics, lag, remainingMs } = result
  const errors = [...findUnconfirmed(topics), ...topics.flatMap(findErrors)]
  if (errors.length > 0) process.exitCode = exitCodes.failed
  if (options.json === true) return printJson(result)
  if (topics.length === 0)
    return printLine('The target has no mirrors. Start one with trimaran mirror run.')
  printLine(`${table(['TOPIC', 'STATE', 'LAG', 'STOPPED'], topics.map(toRow))}\n`)
  for (const topic of topics) for (const note of findNotes(topic)) printLine(printable(note))
  for (const error of errors) printLine(`${red('error:')} ${printable(error)}`)
  if (errors.length > 0 || !topics.some(each => each.state === 'mirroring')) return
  const hint = ' It did not decrease in the last second. Check that trimaran mirror run is running.'
  const partitions = topics.flatMap(each => each.partitions)
  const hasBacklog = partitions.some(each => each.lag && each.blockedOffset === undefined)
  printLine(formatLag(lag, remainingMs) + (hasBacklog && remainingMs === null ? hint : ''))
}
