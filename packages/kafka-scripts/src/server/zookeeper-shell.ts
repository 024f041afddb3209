import type { ClusterClient } from '@trimaran/client'
import { clusterOptions, withCluster } from '../cluster.ts'
import { parseOptions } from '../options.ts'
import type { Script } from '../script.ts'

/** Returns the znode at a commonly inspected path, in the format that Kafka stored in ZooKeeper. */
async function emulateZnode(client: ClusterClient, path: string): Promise<unknown> {
  const { brokers, topics, controllerId } = await client.metadata(null)
  const [, root, collection, entryName, child] = path.replace(/\/+$/, '').split('/')
  const topic = topics.find(({ name }) => name === entryName)
  if (root === undefined || root === '') return ['brokers', 'controller']
  if (root === 'controller' && collection === undefined)
    return { version: 2, brokerid: controllerId }
  if (root !== 'brokers') return undefined
  if (collection === undefined) return ['ids', 'topics']
  if (collection === 'ids') {
    if (entryName === undefined) return brokers.map(({ nodeId }) => String(nodeId)).toSorted()
    const broker = brokers.find(({ nodeId }) => String(nodeId) === entryName)
    if (broker === undefined) return undefined
    const { host, port } = broker
    return { host, port, endpoints: [`PLAINTEXT://${host}:${port}`], version: 5 }
  }
  if (collection !== 'topics') return undefined
  if (entryName === undefined) return topics.map(({ name }) => name ?? '').toSorted()
  if (topic === undefined) return undefined
  const partitions = topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  if (child === 'partitions') return partitions.map(each => String(each.partitionIndex))
  const assignment = partitions.map(each => [each.partitionIndex, each.replicaNodes] as const)
  return child === undefined
    ? { partitions: Object.fromEntries(assignment), version: 3 }
    : undefined
}

const supportedCommandsText =
  'only ls and get of /brokers/ids, /brokers/topics and /controller are supported'

/** zookeeper-shell.sh emulates the common read-only ZooKeeper queries about brokers and topics. */
export const zookeeperShell: Script = {
  purpose: `There is no ZooKeeper; ${supportedCommandsText}, using the cluster on this machine.`,
  options: {},
  skipsParsing: true,
  run: async (_, context) => {
    const index = context.args.findIndex(arg => !arg.startsWith('-') && !arg.includes(':'))
    const [command = '', path = '/'] = index < 0 ? [] : context.args.slice(index)
    if (!['ls', 'get', 'stat'].includes(command)) {
      process.stderr.write(`There is no ZooKeeper; ${supportedCommandsText}.\n`)
      return command === '' ? 0 : 1
    }
    return withCluster(parseOptions(clusterOptions, []), context, async client => {
      const entry = await emulateZnode(client, path)
      if (entry === undefined) {
        process.stderr.write(`Node does not exist: ${path}\n`)
        return 1
      }
      const isList = Array.isArray(entry)
      const shown = isList ? `[${entry.join(', ')}]` : JSON.stringify(entry)
      process.stdout.write(`${command === 'ls' && !isList ? '[]' : shown}\n`)
      return 0
    })
  },
}
