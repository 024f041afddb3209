/** The terminal's side of `mirror promote --dry-run`. */
import { printable, printableLines } from '@trimaran/common/printable'
import { exitCodes, formatCount } from '@trimaran/common/tool'
import type { Rehearsal } from '@trimaran/mirror/cutover/rehearsal'
import { describeItem } from '@trimaran/mirror/inventory/items'
import { listNames } from '@trimaran/mirror/rejection'
import { printJson, printLine, red } from '@trimaran/terminal/output'

/** `effects` describe what the promotion would do. */
export function printRehearsal(
  result: Pick<Rehearsal, 'topics' | 'leftBehind' | 'rejections'>,
  effects: readonly string[],
  { json }: { readonly json?: boolean },
): void {
  const { topics, leftBehind, rejections } = result
  if (rejections.length > 0) process.exitCode = exitCodes.failed
  if (json === true) return printJson(result)
  if (topics.length === 0) return printLine('There is nothing to promote. Nothing was changed.')
  printLine(`Would promote ${formatCount(topics.length, 'topic')}: ${listNames(topics)}.`)
  for (const each of effects) printLine(printableLines(each))
  if (leftBehind.length > 0) printLine('\nThe target differs from the source in these items:')
  const items = new Set(leftBehind.map(each => printable(describeItem(each))))
  for (const each of items) printLine(`  ${each}`)
  printLine()
  for (const each of rejections) {
    const lines = each.split('\n').filter(line => !items.has(line))
    printLine(`${red('rejected:')} ${printableLines(lines.join('\n'))}`)
  }
  printLine(
    `The promotion would ${rejections.length > 0 ? 'be rejected' : 'pass its checks'} now. Nothing was changed.`,
  )
}

export const describeEffects = ({ groups, lag, sourceChange }: Rehearsal): string[] => [
  `Would copy the remaining ${formatCount(lag, 'offset')}, and the offsets of ${formatCount(groups.length, 'group')}.`,
  ...(sourceChange === null ? [] : [`Would change the source: ${sourceChange}`]),
]
