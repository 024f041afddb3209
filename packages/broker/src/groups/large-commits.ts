import { mapChunksInSteps, mapInSteps, type Steps } from '@trimaran/common'
import { readOnlyReason, type TopicImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { HandlerContext } from '../dispatch/context.ts'
import {
  type CodeAt,
  type Commit,
  commitAtOnce,
  type CommitResponse,
  existingOffsets,
  findTopic,
  partitionResponder,
  type RequestTopic,
} from './offset-commits.ts'

/** Validates and encodes the offsets in steps. The last step rechecks the topics and commits. */
export function* commitInSteps(
  { topics, hasIds, toRequest }: Commit,
  context: HandlerContext,
): Steps<Promise<CommitResponse | Steps<CommitResponse>>> {
  const image = context.image()
  const topicImages = yield* mapInSteps(topics, topic => findTopic(image, topic, hasIds))
  const offsets = []
  for (const [index, topic] of topics.entries()) {
    const existing = (partitions: Readonly<RequestTopic['partitions']>) =>
      existingOffsets({ ...topic, partitions: [...partitions] }, topicImages[index])
    const partitions = yield* mapChunksInSteps(
      topic.partitions,
      chunk => existing(chunk).partitions,
    )
    offsets.push({ ...existing([]), partitions })
  }
  const commit = yield* context.groups.prepareCommit(toRequest(offsets))
  // The client may have reconnected and committed newer offsets, which these must not overwrite.
  if (context.connection.closed)
    return Promise.resolve(
      responseInSteps(topics, topicImages, () => errorCodes.COORDINATOR_NOT_AVAILABLE),
    )
  const latest = context.image()
  const isOutdated =
    latest.topicsById !== image.topicsById &&
    topics.some(
      (topic, index) => !acceptsSame(topicImages[index], findTopic(latest, topic, hasIds)),
    )
  // Another attempt in steps could be outdated too.
  if (isOutdated) return commitAtOnce({ topics, hasIds, toRequest }, context)
  return commit().then(committed =>
    responseInSteps(
      topics,
      topicImages,
      (topic, partition) => committed.topics[topic]?.partitions[partition]?.errorCode,
    ),
  )
}

const acceptsSame = (before: TopicImage | undefined, after: TopicImage | undefined): boolean =>
  before?.id === after?.id &&
  before?.partitions.length === after?.partitions.length &&
  readOnlyReason(before) === readOnlyReason(after)

function* responseInSteps(
  requested: readonly RequestTopic[],
  topicImages: readonly (TopicImage | undefined)[],
  codeAt: CodeAt,
): Steps<CommitResponse> {
  const topics = []
  for (const [index, { name, topicId, partitions }] of requested.entries()) {
    const respond = partitionResponder(topicImages[index], index, codeAt)
    const responses = yield* mapChunksInSteps(partitions, chunk => chunk.map(respond))
    topics.push({ name, topicId, partitions: responses })
  }
  return { topics }
}
