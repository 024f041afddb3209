import { printLine } from '@trimaran/terminal/output'
import type { ListedGroup } from '@trimaran/admin/groups'
import { atMostOneOf } from '../actions.ts'
import { clusterOptions, withCluster } from '../cluster.ts'
import { flag, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { formatRow } from './columns.ts'
import { listGroupsForDisplay } from './groups.ts'

const kinds = ['consumer', 'share', 'streams']
const types = ['Classic', 'Consumer', 'Share', 'Streams']

/** kafka-groups.sh lists groups of all types. */
export const groupsTool: Script = {
  purpose: 'Lists groups of all types.',
  actions: { list: { optional: ['group-type', 'protocol', ...kinds] } },
  options: {
    ...clusterOptions,
    list: flag('List the groups.'),
    'group-type': single('Only groups of this type: classic, consumer, share or streams.'),
    protocol: single('Only groups with this protocol.'),
    consumer: flag('Only consumer groups.'),
    share: flag('Only share groups.'),
    streams: flag('Only streams groups.'),
  },
  run: async (options, context) => {
    atMostOneOf(options, [...kinds, 'group-type'])
    atMostOneOf(options, [...kinds, 'protocol'])
    const typeFilter = options.choice('group-type', types)
    await withCluster(options, context, async client => {
      const groups = (await listGroupsForDisplay(client)).filter(
        group => (typeFilter ?? group.type) === group.type && matchesFilters(group, options),
      )
      // Kafka's tool pads every column to the longest group id, and adds a trailing space to data
      // rows.
      const width = Math.max(20, ...groups.map(({ groupId }) => groupId.length))
      const widths = [width, width, width]
      printLine(formatRow(widths, ['GROUP', 'TYPE', 'PROTOCOL']))
      for (const { groupId, type, protocolType } of groups)
        printLine(`${formatRow(widths, [groupId, type, protocolType])} `)
    })
  },
}

function matchesFilters({ type, protocolType }: ListedGroup, options: ScriptOptions): boolean {
  return (
    (options.value('protocol') ?? protocolType) === protocolType &&
    (!options.has('consumer') || protocolType === 'consumer' || protocolType === '') &&
    (!options.has('share') || type === 'Share') &&
    (!options.has('streams') || type === 'Streams')
  )
}
