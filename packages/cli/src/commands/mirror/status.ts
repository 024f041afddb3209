import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount, formatNumber } from '@trimaran/common/tool'
import { formatLag } from '@trimaran/kafka-import/mirror/copy/progress'
import { listNames } from '@trimaran/kafka-import/mirror/refusal'
import { mirrorStatus, type TopicStatus } from '@trimaran/kafka-import/mirror/status'
import { findUnconfirmed } from '@trimaran/kafka-import/mirror/target-state'
import { needsConfirmation } from '@trimaran/metadata/mirror'
import { printJson, printLine, red, table } from '@trimaran/terminal/output'
import type { MirrorCommandOptions } from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'

function unfinishedCommand({ state, step }: TopicStatus): string | null {
  if (state === 'preparing') return 'run'
  if (needsConfirmation({ state })) return null
  if (step === null && state !== 'frozen') return null
  const command = state === 'frozen' ? 'back' : 'promote'
  return step === 'cancelling' ? `${command} --cancel` : command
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
  for (const topic of topics) {
    const { name, partitions } = topic
    const command = unfinishedCommand(topic)
    if (command !== null)
      printLine(
        `${name}: trimaran mirror ${command} has not finished. Run it again if it was interrupted.`,
      )
    for (const { partition, blockingTransaction, deletedOffsets } of partitions) {
      if (blockingTransaction) printLine(printable(`${name}-${partition}: ${blockingTransaction}`))
      if (deletedOffsets)
        printLine(
          `${name}-${partition}: the source has deleted ${formatCount(deletedOffsets, 'offset')} that it gained after the promotion. They may have been transaction markers, replayed records or writes of an application.`,
        )
    }
  }
  for (const error of errors) printLine(`${red('error:')} ${printable(error)}`)
  if (errors.length > 0 || !topics.some(each => each.state === 'mirroring')) return
  const hint = ' It did not decrease in the last second. Check that trimaran mirror run is running.'
  const partitions = topics.flatMap(each => each.partitions)
  const hasBacklog = partitions.some(each => each.lag && each.blockedOffset === undefined)
  printLine(formatLag(lag, remainingMs) + (hasBacklog && remainingMs === null ? hint : ''))
}
