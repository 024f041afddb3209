/**
 * `trimaran strays list` and `strays delete`. A stray directory (`*-stray`) holds quarantined
 * records: log segments that a node moved aside instead of deleting them.
 */
import { formatCount, UsageError } from '@trimaran/common/tool'
import type { Cell } from '@trimaran/common/text-table'
import { formatBytes } from '@trimaran/common/format'
import { isExpirable, containsLostRecords, type StrayMetadata } from '@trimaran/log/formats'
import { offsetsText, strayReasonTexts } from '@trimaran/server/stray-lines'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import {
  formatTimeAgo,
  colouredCell,
  printJson,
  printLine,
  printWarning,
  red,
  table,
} from '@trimaran/terminal/output'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import {
  type FindOptions,
  findStrays,
  type StrayDirectory,
  hasUnknownOrigin,
  waitForStrayStatusUpdate,
} from '../strays/stray-directories.ts'

export interface ConfirmOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
}

export const noStraysMessage = 'There are no quarantined records.'

export async function list(paths: string[], options: FindOptions): Promise<void> {
  const { directories } = await findStrays(paths, options)
  if (options.json === true) printJson(directories.map(toStrayJson))
  else printLine(directories.length === 0 ? noStraysMessage : straysTable(directories))
}

export async function remove(
  paths: string[],
  options: FindOptions & ConfirmOptions & { readonly all?: boolean },
): Promise<void> {
  const found = await findStrays(paths, options)
  const { directories } = found
  if (
    options.all !== true &&
    options.topic === undefined &&
    directories.some(each => !each.isExplicitPath)
  )
    throw new UsageError('Specify the directories to delete, or use --topic or --all.')
  const losses = directories.filter(({ metadata }) => containsLostRecords(metadata)).length
  const warning = `${formatCount(losses, 'directory has', 'directories have')} committed records that may not exist anywhere else.`
  if (options.json === true) printJson(directories.map(toStrayJson))
  else printLine(directories.length === 0 ? noStraysMessage : straysTable(directories))
  if (losses > 0) process.stderr.write(`${warning}\n`)
  const unverified = directories.filter(
    ({ metadata }) => !containsLostRecords(metadata) && !isExpirable(metadata),
  ).length
  if (unverified > 0) {
    printWarning(
      `${formatCount(unverified, 'directory', 'directories')} in the state "kept" (never deleted automatically) may have records that do not exist anywhere else. To compare: trimaran strays restore --all --dry-run`,
    )
  }
  if (options.dryRun === true || directories.length === 0) return
  const question = `This permanently deletes ${formatCount(directories.length, 'directory', 'directories')}.`
  await requireConfirmation(question, options, 'Nothing was deleted.')
  for (const { path } of directories) removePathSync(path, { recursive: true, force: true })
  await waitForStrayStatusUpdate(found, directories)
  if (options.json !== true)
    printLine(`Deleted ${formatCount(directories.length, 'directory', 'directories')}.`)
}

const toStrayJson = ({ path, metadata }: StrayDirectory) => ({
  path,
  ...metadata,
  ...(hasUnknownOrigin(metadata) && { firstOffset: null, endOffset: null }),
  isLoss: containsLostRecords(metadata),
  expires: isExpirable(metadata),
})

/**
 * `LOSS`: the directory has committed records that the cluster lost. `expires`: its node deletes it
 * automatically. `kept`: it stays until an operator deletes it.
 */
function formatStrayState(metadata: StrayMetadata): Cell {
  if (metadata.restoredAtMs !== null) return 'restored'
  if (containsLostRecords(metadata)) return colouredCell(red, 'LOSS')
  return isExpirable(metadata) ? 'expires' : 'kept'
}

export function straysTable(directories: readonly StrayDirectory[]): string {
  const nowMs = Date.now()
  return table(
    ['TOPIC', 'PARTITION', 'OFFSETS', 'SIZE', 'QUARANTINED', 'STATE', 'REASON', 'DIRECTORY'],
    directories.map(({ path, metadata }) => [
      metadata.topic,
      metadata.partition,
      metadata.endOffset === metadata.firstOffset ? '-' : (offsetsText(metadata) ?? '-'),
      formatBytes(metadata.sizeBytes ?? 0),
      formatTimeAgo(metadata.setAsideAtMs ?? -1, nowMs),
      formatStrayState(metadata),
      strayReasonTexts[metadata.reason],
      path,
    ]),
  )
}
