import type { AssignedPartition, ClusterClient } from '@trimaran/client'
import { printable, printableShellQuote } from '@trimaran/common/printable'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError, exitCodes, UsageError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { withClient } from '@trimaran/terminal/with-client'
import { isHanging, openTransactions, writeAbortMarker } from '@trimaran/admin/partition-producers'
import {
  describeTransaction,
  fenceProducer,
  listTransactions,
  openTransactionStates,
} from '@trimaran/admin/transactions'
import {
  formatTimeAgo,
  dim,
  colouredCell,
  printJson,
  printLine,
  red,
  table,
} from '@trimaran/terminal/output'
import type { ClientCommandOptions } from '../program/options.ts'

interface ListOptions extends ClientCommandOptions {
  readonly open?: boolean
  readonly topic?: string
  readonly hanging?: boolean
}

interface AbortOptions extends ClientCommandOptions {
  readonly topic?: string
  readonly partition?: number
  readonly startOffset?: number
}

export function list(options: ListOptions): Promise<void> {
  const listsByPartition = options.hanging === true || options.topic !== undefined
  return withClient(options, client =>
    (listsByPartition ? listInPartitions : listIds)(client, options),
  )
}

async function listIds(client: ClusterClient, { open, json }: ListOptions): Promise<void> {
  const stateFilters = open === true ? openTransactionStates : []
  const { transactions, isComplete } = await listTransactions(client, { stateFilters })
  const rows = transactions.map(each => [
    each.transactionalId,
    each.state,
    each.producerId,
    each.coordinator,
  ])
  if (json === true) printJson(transactions)
  else printLine(table(['ID', 'STATE', 'PRODUCER', 'COORDINATOR'], rows))
  if (isComplete) return
  process.stderr.write(
    'A transaction coordinator is unavailable or failing over, so this list may be incomplete.\n',
  )
  process.exitCode = exitCodes.partialFailure
}

async function listInPartitions(
  client: ClusterClient,
  { topic, hanging, json }: ListOptions,
): Promise<void> {
  const open = await openTransactions(client, { topic })
  const shown = hanging === true ? open.filter(isHanging) : open
  if (json === true) return printJson(shown)
  if (shown.length === 0)
    return printLine(`No ${hanging === true ? 'hanging' : 'open'} transactions.`)
  const rows = shown.map(each => [
    each.topic,
    each.partition,
    each.startOffset ?? '-',
    each.producerId,
    each.producerEpoch,
    formatTimeAgo(each.lastTimestampMs, Date.now()),
    each.transactionalId ?? colouredCell(red, 'none (hanging)'),
  ])
  printLine(table(['TOPIC', 'PARTITION', 'START', 'PRODUCER', 'EPOCH', 'LAST WRITE', 'ID'], rows))
  const first = shown.find(isHanging)
  if (first === undefined) return
  const command = `trimaran transactions abort --topic ${first.topic} --partition ${first.partition}`
  printLine(
    dim(`A hanging transaction blocks read_committed consumers until it is aborted: ${command}`),
  )
}

export async function describe(id: string, options: ClientCommandOptions): Promise<void> {
  checkId(id)
  const found = await withClient(options, client => describeTransaction(client, id))
  if (options.json === true) return printJson(found)
  printLine(`${printable(id)}: ${found.state}`)
  printLine(`  producer     ${found.producerId}, epoch ${found.producerEpoch}`)
  printLine(`  coordinator  ${found.coordinator}`)
  printLine(`  timeout      ${formatDuration(found.timeoutMs)}`)
  if (!openTransactionStates.includes(found.state)) return
  printLine(`  started      ${formatTimeAgo(found.startedMs ?? -1, Date.now())}`)
  printLine(`  partitions   ${found.partitions.map(toPartitionName).join(', ')}`)
}

function checkId(id: string): void {
  if (id === '') throw new UsageError('The transactional id must not be empty.')
}

export function abort(id: string | undefined, options: AbortOptions): Promise<void> {
  const { topic, partition, startOffset } = options
  if (id !== undefined && (topic ?? partition ?? startOffset) === undefined)
    return withClient(options, client => abortById(client, id, options))
  if (id === undefined && topic !== undefined && partition !== undefined)
    return withClient(options, client => abortHanging(client, { topic, partition }, options))
  throw new UsageError(
    'Specify either a transactional id, or the --topic and --partition of a hanging transaction.',
  )
}

async function abortById(client: ClusterClient, id: string, { json }: AbortOptions): Promise<void> {
  checkId(id)
  const found = await describeTransaction(client, id)
  if (found.state === 'PrepareCommit')
    throw new CliError(
      `The transaction of ${printable(id)} is already committed and cannot be aborted. Only its markers remain to be written.`,
    )
  const fenced = found.state === 'Ongoing'
  if (fenced) await fenceProducer(client, found)
  if (json === true) printJson({ transactionalId: id, formerState: found.state, fenced })
  else if (fenced)
    printLine(`Fenced the producer of ${printable(id)} and aborted its open transaction.`)
  else printLine(`${printable(id)} has nothing to abort: its state is ${found.state}.`)
}

async function abortHanging(
  client: ClusterClient,
  target: AssignedPartition,
  { startOffset, json }: AbortOptions,
): Promise<void> {
  const name = toPartitionName(target)
  const open = (await openTransactions(client, target)).filter(
    each => startOffset === undefined || each.startOffset === startOffset,
  )
  const [first] = open
  if (first === undefined) {
    const where = startOffset === undefined ? '' : ` that starts at offset ${startOffset}`
    throw new CliError(`${name} has no open transaction${where}.`)
  }
  const hanging = open.filter(isHanging)
  if (hanging.length === 0) {
    throw new CliError(
      `The transaction at offset ${first.startOffset} of ${name} is not hanging, and aborting it in one partition would break its atomicity. ` +
        `To abort the whole transaction: trimaran transactions abort ${printableShellQuote(first.transactionalId ?? '')}`,
    )
  }
  for (const each of hanging) {
    await writeAbortMarker(client, each)
    if (json !== true)
      printLine(
        `Aborted the transaction of producer ${each.producerId} at offset ${each.startOffset} of ${name}.`,
      )
  }
  if (json === true) printJson(hanging)
}
