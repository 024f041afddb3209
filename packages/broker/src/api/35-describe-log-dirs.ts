/**
 * DescribeLogDirs v1–5: lists the replicas in this broker's log directories (KIP-113). Null topics
 * means all topics.
 *
 * v3 adds a top-level error, v4 the volume size (KIP-827), and v5 whether a directory is cordoned
 * (KIP-1066).
 */
import { filterInSteps, groupInSteps, mapInSteps, type Steps } from '@trimaran/common'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import type { LogDirDescription } from '@trimaran/replication'
import { respondWith } from '../access/rules.ts'
import { partitionsByTopic } from '../dispatch/duplicates.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.describeLogDirs>

export const describeLogDirs = handler({
  api: apis.describeLogDirs,
  versions: { min: 1, max: 5 },
  access: (_request, { caller }) => {
    const errorCode = caller.check('describe', 'cluster')
    // Before v3, an empty list is the only sign of a denial.
    return errorCode && respondWith({ errorCode, results: [] })
  },
  handle: async (request, { replicas }) =>
    buildResponse(request, await replicas.logDirs().describeInSteps()),
  errorResponse: (_request, errorCode) => ({
    errorCode,
    results: [{ errorCode, logDir: '', topics: [] }],
  }),
})

function* buildResponse(request: Request, directories: Steps<LogDirDescription[]>) {
  const isRequested = yield* partitionFilter(request)
  const results = []
  for (const { errorCode, path, replicas, volume, isCordoned } of yield* directories) {
    const requested = yield* filterInSteps(replicas, each =>
      isRequested(each.topicName, each.partition),
    )
    results.push({
      errorCode,
      logDir: path,
      topics: yield* toTopics(requested),
      totalBytes: volume?.totalBytes ?? -1,
      usableBytes: volume?.usableBytes ?? -1,
      isCordoned,
    })
  }
  return { errorCode: errorCodes.NONE, results }
}

function* toTopics(replicas: LogDirDescription['replicas']) {
  const byTopic = yield* groupInSteps(replicas, each => each.topicName)
  return yield* mapInSteps(byTopic, ([name, topicItems]) => ({
    name,
    partitions: topicItems.map(({ partition, sizeBytes, offsetLag, isFuture }) => ({
      partitionIndex: partition,
      partitionSize: sizeBytes,
      offsetLag,
      isFutureKey: isFuture,
    })),
  }))
}

function* partitionFilter({
  topics,
}: Request): Steps<(topic: string, partition: number) => boolean> {
  if (topics === null) return () => true
  const requested = yield* partitionsByTopic(
    topics.map(({ topic, partitions }) => [topic, partitions]),
  )
  return (topic, partition) => requested.get(topic)?.has(partition) ?? false
}
