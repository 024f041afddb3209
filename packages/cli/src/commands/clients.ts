import { type ClientRate, describeClientRates, describeGaps } from '@trimaran/admin/client-rates'
import { formatBytes } from '@trimaran/common/format'
import { exitCodes, formatCount, UsageError } from '@trimaran/common/tool'
import { printJson, printLine, printNotice, printWarning, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { selectPartitionIds } from './partition-selection.ts'

const groupFields = {
  none: undefined,
  'client-id': 'clientId',
  principal: 'principal',
  address: 'address',
} as const

interface ClientsOptions extends ClientCommandOptions {
  readonly topic?: string
  readonly partition?: number
  readonly groupBy: keyof typeof groupFields
  readonly sort: 'bytes' | 'requests'
  readonly limit: number
}

export async function listClients(options: ClientsOptions): Promise<void> {
  const { topic, partition, sort: order, limit } = options
  if (partition !== undefined && topic === undefined)
    throw new UsageError('--partition requires --topic.')
  const groupBy = groupFields[options.groupBy]
  const report = await withClient(options, async client => {
    // A mistyped topic or partition would otherwise look idle.
    if (topic !== undefined) selectPartitionIds(await client.topic(topic), partition)
    return describeClientRates(client, { topic, partition, groupBy, order })
  })
  const clients = report.clients.slice(0, limit)
  const omittedCount = report.clients.length - clients.length
  const gaps = describeGaps(report)
  if (options.json === true) printJson({ ...report, clients, omittedCount })
  else if (clients.length > 0) printLine(ratesTable(clients, options))
  else printLine('No produce or fetch requests were reported for the last 10 seconds.')
  if (omittedCount > 0)
    printNotice(`To see ${formatCount(omittedCount, 'more row')}, raise --limit.`)
  for (const gap of gaps) printWarning(gap)
  if (report.unresponsiveNodes.length + report.unsupportedNodes.length > 0)
    process.exitCode = exitCodes.partialFailure
}

type Column = readonly [title: string, cell: (row: ClientRate) => string]

const byteRate = (rate: number): string =>
  rate === 0 ? '-' : `${formatBytes(Math.max(rate, 1))}/s`
const countRate = (rate: number): string => (rate === 0 ? '-' : rate.toFixed(rate < 10 ? 1 : 0))

function ratesTable(rows: readonly ClientRate[], options: ClientsOptions): string {
  const { groupBy, topic, partition } = options
  const showsName = (field: ClientsOptions['groupBy']): boolean =>
    groupBy === 'none' || groupBy === field
  const candidates: (Column | false)[] = [
    showsName('client-id') && ['CLIENT ID', row => row.clientId || '-'],
    showsName('principal') && ['PRINCIPAL', row => row.principal ?? ''],
    showsName('address') && ['ADDRESS', row => row.address ?? ''],
    groupBy === 'none' && topic === undefined && ['TOPIC', row => row.topic ?? ''],
    ['PRODUCE', row => byteRate(row.produceBytesPerSecond)],
    ['RECORDS/S', row => countRate(row.produceRecordsPerSecond)],
    ['FETCH', row => byteRate(row.fetchBytesPerSecond)],
    ['REQUESTS/S', row => countRate(row.produceRequestsPerSecond + row.fetchRequestsPerSecond)],
    groupBy === 'none' &&
      partition === undefined && [
        'BUSIEST PARTITION',
        ({ busiestPartition: busiest }) =>
          busiest === null ? '-' : `${busiest.partition} (${byteRate(busiest.bytesPerSecond)})`,
      ],
  ]
  const columns = candidates.filter(column => column !== false)
  return table(
    columns.map(([title]) => title),
    rows.map(row => columns.map(([, cell]) => cell(row))),
  )
}
