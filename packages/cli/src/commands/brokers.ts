import { formatCount } from '@trimaran/common/tool'
import { green, colouredCell, printJson, printLine, red, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'

/** Metadata lists only live brokers, so offline brokers are inferred from replica assignments. */
export async function list(options: ClientCommandOptions): Promise<void> {
  const { clusterId, brokers, topics } = await withClient(options, client => client.metadata(null))
  const partitions = topics.flatMap(topic => topic.partitions)
  const ids = new Set([
    ...brokers.map(({ nodeId }) => nodeId),
    ...partitions.flatMap(({ replicaNodes }) => replicaNodes),
  ])
  const all = [...ids]
    .toSorted((a, b) => a - b)
    .map(id => {
      const broker = brokers.find(({ nodeId }) => nodeId === id)
      return {
        id,
        isUp: broker !== undefined,
        host: broker?.host ?? null,
        port: broker?.port ?? null,
        rack: broker?.rack ?? null,
        leaderOf: partitions.filter(({ leaderId }) => leaderId === id).length,
        replicaOf: partitions.filter(({ replicaNodes }) => replicaNodes.includes(id)).length,
      }
    })
  if (options.json === true) return printJson({ clusterId, brokers: all })
  printLine(`cluster ${clusterId ?? 'without an id'}, ${formatCount(brokers.length, 'broker')} up`)
  const rows = all.map(each => [
    each.id,
    each.isUp ? colouredCell(green, 'up') : colouredCell(red, 'down'),
    each.host ?? '-',
    each.port ?? '-',
    each.rack ?? '-',
    each.leaderOf,
    each.replicaOf,
  ])
  printLine(table(['BROKER', 'STATE', 'HOST', 'PORT', 'RACK', 'LEADERS', 'REPLICAS'], rows))
}
