import { registeredBrokers } from '@trimaran/admin/query-all-nodes'
import { activeLogDirMoves, type ReplicaLocation } from '@trimaran/admin/log-dir-moves'
import { isOnline, type LogDir, queryLogDirs, replicaUsage } from '@trimaran/admin/log-dirs'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { formatBytes } from '@trimaran/common/format'
import {
  colouredCell,
  printJson,
  printLine,
  printWarning,
  red,
  table,
} from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'

interface LogDirsOptions extends ClientCommandOptions {
  readonly node?: number
  readonly replicas?: boolean
}

export const logDirState = (directory: LogDir): string =>
  isOnline(directory) ? (directory.isCordoned ? 'cordoned' : 'online') : 'offline'

export async function listLogDirs(options: LogDirsOptions): Promise<void> {
  await withClient(options, async client => {
    const registered = (await registeredBrokers(client)).map(({ nodeId }) => nodeId)
    const { node } = options
    if (node !== undefined && !registered.includes(node))
      throw new CliError(`There is no broker ${node}. Brokers: ${registered.join(', ')}.`)
    const ids = node === undefined ? registered : [node]
    const { responses } = await queryLogDirs(client, ids, null)
    const logDirs = [...responses].flatMap(([nodeId, directories]) =>
      directories.map(each => toRow(nodeId, each, options)),
    )
    const moves = activeLogDirMoves(responses)
    const unavailableNodes = ids.filter(id => !responses.has(id))
    if (options.json === true) printJson({ logDirs, moves, unavailableNodes })
    else printTables(logDirs, moves)
    for (const id of unavailableNodes)
      printWarning(`Node ${id} is down or did not respond, so its directories are not listed.`)
    if (unavailableNodes.length > 0)
      process.exitCode = responses.size > 0 ? exitCodes.partialFailure : exitCodes.failed
  })
}

const toRow = (nodeId: number, directory: LogDir, options: LogDirsOptions) => ({
  nodeId,
  path: directory.path,
  state: logDirState(directory),
  ...replicaUsage(directory),
  freeBytes: directory.freeBytes,
  totalBytes: directory.totalBytes,
  ...(options.replicas === true && { replicas: directory.replicas }),
})

function printTables(rows: ReturnType<typeof toRow>[], moves: readonly ReplicaLocation[]): void {
  printLine(
    table(
      ['NODE', 'DIRECTORY', 'STATE', 'REPLICAS', 'SIZE', 'FREE', 'CAPACITY'],
      rows.map(({ nodeId, path, state, replicaCount, sizeBytes, freeBytes, totalBytes }) => [
        nodeId,
        path,
        ...(state === 'offline'
          ? [colouredCell(red, state), '-', '-']
          : [state, replicaCount, formatBytes(sizeBytes)]),
        ...[freeBytes, totalBytes].map(bytes => (bytes === null ? '-' : formatBytes(bytes))),
      ]),
    ),
  )
  const replicas = rows.flatMap(row =>
    (row.replicas ?? [])
      .filter(({ isFuture }) => !isFuture)
      .map(each => [row.nodeId, row.path, toPartitionName(each), formatBytes(each.sizeBytes)]),
  )
  if (replicas.length > 0)
    printLine(`\n${table(['NODE', 'DIRECTORY', 'PARTITION', 'SIZE'], replicas)}`)
  if (moves.length > 0) printLine(`\n${logDirMovesTable(moves)}`)
}

export const logDirMovesTable = (moves: readonly ReplicaLocation[]): string =>
  table(
    ['PARTITION', 'NODE', 'FROM', 'TO', 'COPIED'],
    moves.map(each => [
      toPartitionName(each),
      each.nodeId,
      each.from,
      each.to,
      `${formatBytes(each.copiedBytes)} of ${formatBytes(each.sizeBytes)}`,
    ]),
  )

/** Returns the moves in progress on all live brokers. */
export async function fetchLogDirMoves(client: ClusterClient): Promise<ReplicaLocation[]> {
  const { responses, unresponsive } = await queryLogDirs(client, null, null)
  for (const id of unresponsive)
    printWarning(`Node ${id} did not respond, so its moves between log directories are unknown.`)
  return activeLogDirMoves(responses)
}
