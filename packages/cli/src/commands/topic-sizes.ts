import { errorCodes } from '@trimaran/protocol'
import { outcomeText, type ClusterClient, type Metadata } from '@trimaran/client'
import { describeLogDirs } from '@trimaran/admin/log-dirs'
import { dim, printJson, printLine, table } from '@trimaran/terminal/output'

interface SizeOptions {
  readonly json?: boolean
}

interface TopicSize {
  readonly topic: string
  readonly partitions: number
  /** The size of all copies together. */
  readonly sizeBytes: number
  /** The size of one copy of the largest partition. */
  readonly largestPartitionBytes: number
}

interface DiskSize {
  readonly node: number
  /** Bytes that the topics take on this node. */
  readonly topicBytes: number
  /** The free space is null if the broker does not report it. */
  readonly freeBytes: number | null
  readonly totalBytes: number | null
}

const units = ['B', 'KB', 'MB', 'GB', 'TB']

/** Writes a size as `1.0 GB`, in units of a thousand. Scripts read this form from the tables. */
export function sizeText(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3))
  const value = bytes / 1000 ** power
  return `${power === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[power]}`
}

/** Shows how much room each topic takes, the largest first, and how much is left on each node. */
export async function printSizes(
  client: ClusterClient,
  { brokers, topics: shown }: Pick<Metadata, 'brokers' | 'topics'>,
  options: SizeOptions,
): Promise<void> {
  const sizes = new Map(shown.map(({ name }) => [name ?? '', { all: 0, largest: 0 }]))
  const disks: DiskSize[] = []
  for (const { nodeId } of brokers.toSorted((a, b) => a.nodeId - b.nodeId)) {
    const directories = await describeLogDirs(await client.broker(nodeId), null)
    let topicBytes = 0
    for (const { errorCode, replicas } of directories) {
      if (errorCode !== errorCodes.NONE)
        process.stderr.write(`node ${nodeId}: ${outcomeText(errorCode)}\n`)
      for (const { topic, sizeBytes } of replicas) {
        topicBytes += sizeBytes
        const size = sizes.get(topic)
        if (size === undefined) continue
        size.all += sizeBytes
        size.largest = Math.max(size.largest, sizeBytes)
      }
    }
    const [{ freeBytes = null, totalBytes = null } = {}] = directories
    disks.push({ node: nodeId, topicBytes, freeBytes, totalBytes })
  }
  const topics = shown
    .map(({ name, partitions }): TopicSize => {
      const { all = 0, largest = 0 } = sizes.get(name ?? '') ?? {}
      return {
        topic: name ?? '',
        partitions: partitions.length,
        sizeBytes: all,
        largestPartitionBytes: largest,
      }
    })
    .toSorted((a, b) => b.sizeBytes - a.sizeBytes || (a.topic < b.topic ? -1 : 1))
  if (options.json === true) printJson({ topics, disks })
  else draw(topics, disks)
}

function draw(topics: readonly TopicSize[], disks: readonly DiskSize[]): void {
  printLine(
    table(
      ['TOPIC', 'PARTITIONS', 'ALL COPIES', 'LARGEST PARTITION'],
      topics.map(each => [
        each.topic,
        each.partitions,
        sizeText(each.sizeBytes),
        sizeText(each.largestPartitionBytes),
      ]),
    ),
  )
  printLine()
  printLine(
    table(
      ['NODE', 'TOPICS', 'FREE', 'OF'],
      disks.map(({ node, topicBytes, freeBytes, totalBytes }) => [
        node,
        sizeText(topicBytes),
        freeBytes === null ? '-' : sizeText(freeBytes),
        totalBytes === null ? '-' : sizeText(totalBytes),
      ]),
    ),
  )
  printLine(dim('Nodes on one machine share its disk.'))
}
