/**
 * DescribeLogDirs v1–5: lists the replicas in this broker's log directories (KIP-113). Null topics
 * means all topics.
 *
 * v3 adds a top-level error, v4 the volume size (KIP-827), and v5 whether a directory is cordoned
 * (KIP-1066).
 */
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import type { LogDirDescription } from '@trimaran/replication'
import { respondWith } from '../access/rules.ts'
import { partitionsByTopic } from './duplicates.ts'
import { handler } from './handler.ts'

type Request = RequestOf<typeof apis.describeLogDirs>

export const describeLogDirs = handler({
  api: apis.describeLogDirs,
  versions: { min: 1, max: 5 },
  access: (_request, { caller }) => {
    const errorCode = caller.check('describe', 'cluster')
    // Before v3, an empty list is the only sign of a denial.
    return errorCode && respondWith({ errorCode, results: [] })
  },
  handle: async (request, context) => {
    const isRequested = partitionFilter(request)
    const directories = await context.replicas.logDirs().describe()
    const results = directories.map(({ errorCode, path, replicas, volume, isCordoned }) => ({
      errorCode,
      logDir: path,
      topics: toTopics(replicas.filter(each => isRequested(each.topicName, each.partition))),
      totalBytes: volume?.totalBytes ?? -1,
      usableBytes: volume?.usableBytes ?? -1,
      isCordoned,
    }))
    return { errorCode: errorCodes.NONE, results }
  },
  errorResponse: (_request, errorCode) => ({
    errorCode,
    results: [{ errorCode, logDir: '', topics: [] }],
  }),
})

const toTopics = (replicas: LogDirDescription['replicas']) =>
  Array.from(
    Map.groupBy(replicas, each => each.topicName),
    ([name, topicItems]) => ({
      name,
      partitions: topicItems.map(({ partition, sizeBytes, offsetLag, isFuture }) => ({
        partitionIndex: partition,
        partitionSize: sizeBytes,
        offsetLag,
        isFutureKey: isFuture,
      })),
    }),
  )

function partitionFilter({ topics }: Request): (topic: string, partition: number) => boolean {
  if (topics === null) return () => true
  const requested = partitionsByTopic(topics.map(({ topic, partitions }) => [topic, partitions]))
  return (topic, partition) => requested.get(topic)?.has(partition) ?? false
}
