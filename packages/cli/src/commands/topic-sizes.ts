import { formatKafkaError, type ClusterClient, type Metadata } from '@trimaran/client'
import { describeLogDirs, isOnline } from '@trimaran/admin/log-dirs'
import { describeNodes } from '@trimaran/admin/nodes'
import { remoteSizes } from '@trimaran/admin/tier-report'
import { formatBytes } from '@trimaran/common/format'
import { dim, printJson, printLine, table } from '@trimaran/terminal/output'

interface SizeOptions {
  readonly json?: boolean
}

interface TopicSize {
  readonly topic: string
  readonly partitions: number
  /** The total size of all replicas. */
  readonly sizeBytes: number
  /** The size of one replica of the largest partition. */
  readonly largestPartitionBytes: number
  /** The size in tiered storage. Only tiered topics have it. */
  readonly remoteBytes: number | undefined
}

interface DiskSize {
  readonly node: number
  /** The disk space used by topics on this node. */
  readonly topicBytes: number
  /** The sum over the online log directories, or null if the broker does not report it. */
  readonly freeBytes: number | null
  readonly totalBytes: number | null
}

/** Prints the disk usage of each topic, largest first, and the free space of each node. */
export async function printSizes(
  client: ClusterClient,
  { brokers, topics: listedTopics }: Pick<Metadata, 'brokers' | 'topics'>,
  options: SizeOptions,
): Promise<void> {
  const sizes = new Map(listedTopics.map(({ name }) => [name ?? '', { all: 0, largest: 0 }]))
  const disks: DiskSize[] = []
  for (const { nodeId } of brokers.toSorted((a, b) => a.nodeId - b.nodeId)) {
    const directories = await describeLogDirs(await client.broker(nodeId), null)
    let topicBytes = 0
    for (const directory of directories) {
      const { path, errorCode, replicas } = directory
      if (!isOnline(directory))
        process.stderr.write(`node ${nodeId}: ${path}: ${formatKafkaError(errorCode)}\n`)
      for (const { topic, sizeBytes, isFuture } of replicas) {
        if (isFuture) continue
        topicBytes += sizeBytes
        const size = sizes.get(topic)
        if (size === undefined) continue
        size.all += sizeBytes
        size.largest = Math.max(size.largest, sizeBytes)
      }
    }
    const sum = (key: 'freeBytes' | 'totalBytes'): number | null => {
      const reportedSizes = directories.filter(isOnline).flatMap(each => each[key] ?? [])
      return reportedSizes.length === 0
        ? null
        : reportedSizes.reduce((total, bytes) => total + bytes)
    }
    disks.push({
      node: nodeId,
      topicBytes,
      freeBytes: sum('freeBytes'),
      totalBytes: sum('totalBytes'),
    })
  }
  const remote = remoteSizes(await describeNodes(client, { topics: null }))
  const topics = listedTopics
    .map(({ name, partitions }): TopicSize => {
      const { all = 0, largest = 0 } = sizes.get(name ?? '') ?? {}
      return {
        topic: name ?? '',
        partitions: partitions.length,
        sizeBytes: all,
        largestPartitionBytes: largest,
        remoteBytes: remote.get(name ?? ''),
      }
    })
    .toSorted((a, b) => b.sizeBytes - a.sizeBytes || (a.topic < b.topic ? -1 : 1))
  if (options.json === true) printJson({ topics, disks })
  else printSizeTables(topics, disks)
}

function printSizeTables(topics: readonly TopicSize[], disks: readonly DiskSize[]): void {
  const hasRemote = topics.some(each => each.remoteBytes !== undefined)
  printLine(
    table(
      [
        'TOPIC',
        'PARTITIONS',
        'ALL REPLICAS',
        'LARGEST PARTITION',
        ...(hasRemote ? ['REMOTE'] : []),
      ],
      topics.map(each => [
        each.topic,
        each.partitions,
        formatBytes(each.sizeBytes),
        formatBytes(each.largestPartitionBytes),
        ...(hasRemote
          ? [each.remoteBytes === undefined ? '-' : formatBytes(each.remoteBytes)]
          : []),
      ]),
    ),
  )
  printLine()
  printLine(
    table(
      ['NODE', 'TOPICS', 'FREE', 'CAPACITY'],
      disks.map(({ node, topicBytes, freeBytes, totalBytes }) => [
        node,
        formatBytes(topicBytes),
        freeBytes === null ? '-' : formatBytes(freeBytes),
        totalBytes === null ? '-' : formatBytes(totalBytes),
      ]),
    ),
  )
  printLine(dim('Nodes and log directories on the same machine may report the same disk.'))
}
