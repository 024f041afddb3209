import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { runScript } from '../../../../packages/kafka-scripts/src/run.ts'
import { promptAssignment, stoppedStreamsGroup, storing } from '../../cli/streams-groups.ts'
import { argumentsOf } from './command-lines.ts'
import type { Tool } from './tools.ts'

const files = {
  client: 'client.id=compared\n',
  settings: 'segment.ms=100000000\n',
  offsets: 'orders,0,0\n',
  partitions: '{"version":1,"partitions":[{"topic":"orders","partition":0,"offset":0}]}',
  plan: '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}',
  topics: '{"version":1,"topics":[{"topic":"orders"}]}',
}

const nodeSettings = (directory: string): string => `process.roles=controller
node.id=1
listeners=CONTROLLER://127.0.0.1:9093
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:9093
log.dirs=${join(directory, 'data')}
`

const preparations = [
  'kafka-topics --create --topic filled',
  'kafka-verifiable-producer --topic filled --max-messages 3',
  'kafka-topics --create --topic orders',
  'kafka-topics --create --topic payments',
  'kafka-topics --create --topic billing-sums-changelog',
  'kafka-consumer-groups --reset-offsets --group billing --topic orders --to-earliest --execute',
  'kafka-share-groups --reset-offsets --group workers --topic orders --to-earliest --execute',
  'streams-group counter',
  'kafka-transactions forceTerminateTransaction --transactionalId till',
]

/**
 * Starts the node that both Apache's tools and ours run against, so that any difference comes from
 * the tools. `run` executes the setup command lines.
 */
export async function startSetting(directory: string, run = runScript) {
  const config = {
    ...promptAssignment,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
  const cluster = await startCluster({ nodes: 1, config })
  const things: Record<string, string> = { brokers: cluster.bootstrapServers }
  for (const [name, text] of Object.entries({ ...files, node: nodeSettings(directory) })) {
    things[name] = join(directory, name)
    writeFileSync(things[name], text)
  }
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const prepare = async (line: string): Promise<void> => {
    const [name = '', ...args] = line.split(' ')
    // No script can create a streams group.
    if (name === 'streams-group')
      return stoppedStreamsGroup(client, args[0], storing(['orders'], []))
    if ((await run(name, ['--bootstrap-server', cluster.bootstrapServers, ...args])) !== 0)
      throw new Error(`${line} has failed`)
  }
  for (const line of preparations) await prepare(line)
  things['topicId'] = (await client.topic('orders')).topicId
  let count = 0
  /** Prepares for a command line, and returns its arguments. */
  const argumentsFor = async (tool: Tool, action: Tool['actions'][number], question: string) => {
    const [line = '', before] = [action].flat()
    const number = String(++count)
    if (before !== undefined) await prepare(before.replace('%', number))
    return argumentsOf(tool, line, question).map(word =>
      word.startsWith('@') ? things[word.slice(1)] : word.replace('%', number),
    )
  }
  return { argumentsFor, stop: () => client.close().then(() => cluster.stop()) }
}
