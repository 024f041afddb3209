import { apis } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { selectSubcommand } from '../actions.ts'
import { clusterOptions, controllerOption, resolveScriptCluster, withCluster } from '../cluster.ts'
import { flag, hosts, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { printApiVersions } from './broker-api-versions.ts'
import { unregisterController } from './quorum-changes.ts'
import { formatRow, fitColumnWidths } from './columns.ts'
import { throwIfError } from '../errors.ts'

const commands = {
  'cluster-id': {},
  unregister: { required: ['id'] },
  'unregister-controller': { required: ['id'] },
  'api-versions': {},
  'list-endpoints': { optional: ['include-fenced-brokers'] },
}

/** kafka-cluster.sh shows the cluster id and brokers, and unregisters decommissioned nodes. */
export const clusterTool: Script = {
  purpose: 'Shows the cluster id and brokers, and unregisters decommissioned nodes.',
  lastValueWins: true,
  commands,
  options: {
    ...clusterOptions,
    ...controllerOption,
    'bootstrap-server': { ...hosts('The brokers to connect to.'), shortName: 'b' },
    'command-config': {
      ...single('A properties file for the client.'),
      alias: 'config',
      shortName: 'c',
    },
    id: { ...single('The id of the broker or controller to unregister.'), shortName: 'i' },
    'include-fenced-brokers': flag('With list-endpoints: include fenced brokers.'),
  },
  run: async (options, context) => {
    const command = selectSubcommand(options, commands)
    const cluster = await resolveScriptCluster(options, context)
    await withCluster(
      options,
      context,
      async client => {
        if (command === 'cluster-id')
          return printLine(`Cluster ID: ${(await client.metadata([])).clusterId}`)
        if (command === 'api-versions') {
          const { brokers } = await describeNodes(client, options)
          return printApiVersions(
            brokers.map(each => ({ ...each, nodeId: each.brokerId })),
            cluster,
          )
        }
        if (command === 'unregister-controller') {
          const id = options.wholeNumber('id') ?? -1
          await unregisterController(client, id)
          return printLine(`Controller ${id} is no longer registered.`)
        }
        return command === 'unregister' ? unregister(client, options) : list(client, options)
      },
      { cluster },
    )
  },
}

async function unregister(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const brokerId = options.wholeNumber('id') ?? -1
  if (brokerId < 0) throw new UsageError('--id must be a broker id.')
  const outcome = await client.request(apis.unregisterBroker, { brokerId })
  throwIfError(outcome)
  printLine(`Broker ${brokerId} is no longer registered.`)
}

async function describeNodes(client: ClusterClient, options: ScriptOptions) {
  const isControllerEndpoint = (await client.anyBroker()).versionOf(apis.metadata) === null
  const { brokers } = await client.request(apis.describeCluster, {
    includeClusterAuthorizedOperations: false,
    // In DescribeCluster, endpoint type 1 means brokers and 2 means controllers.
    endpointType: isControllerEndpoint ? 2 : 1,
    includeFencedBrokers: options.has('include-fenced-brokers'),
  })
  return { brokers, isControllerEndpoint }
}

/** Only brokers have a STATE: controllers cannot be fenced. */
async function list(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const { brokers, isControllerEndpoint } = await describeNodes(client, options)
  const rows = brokers
    .toSorted((a, b) => a.brokerId - b.brokerId)
    .map(({ brokerId, host, port, rack, isFenced }) => [
      brokerId,
      host,
      port,
      rack ?? 'null',
      ...(isControllerEndpoint ? ['controller'] : [isFenced ? 'fenced' : 'unfenced', 'broker']),
    ])
  const state = isControllerEndpoint ? [] : ['STATE']
  const all = [['ID', 'HOST', 'PORT', 'RACK', ...state, 'ENDPOINT_TYPE'], ...rows]
  const widths = fitColumnWidths([10, 4, 10, 10, ...state.map(() => 10), 15], all)
  for (const row of all) printLine(formatRow(widths, row))
}
