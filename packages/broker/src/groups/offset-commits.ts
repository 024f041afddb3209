/**
 * OffsetCommit and TxnOffsetCommit pass only the existing partitions of writable topics to the
 * coordinator, and fail the others themselves.
 */
import { Pace, runToCompletion, type Steps } from '@trimaran/common'
import type {
  CommitOffsetsRequest,
  OffsetCommit,
  TransactionalCommitRequest,
} from '@trimaran/coordinator'
import { type Image, readOnlyReason, type TopicImage } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { countPartitions, partitionOf } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'

type RequestTopic = RequestOf<typeof apis.txnOffsetCommit>['topics'][number]
type CommitResponse = ResponseOf<typeof apis.txnOffsetCommit>
/** The outcome of the partitions that the coordinator receives. */
type Outcome = Pick<OffsetCommit, 'errorCodeOf'>
type TopicImages = readonly (TopicImage | undefined)[]
type Committed = Promise<CommitResponse | Steps<CommitResponse>>

export interface Commit {
  readonly topics: readonly RequestTopic[]
  readonly hasIds: boolean
  readonly toRequest: (
    offsets: CommitOffsetsRequest['topics'],
  ) => CommitOffsetsRequest | TransactionalCommitRequest
}

/** Commits the offsets before it returns, unless there are so many that it returns steps. */
export function commitOffsets(
  commit: Commit,
  context: HandlerContext,
): Committed | Steps<Committed> {
  const pace = paceOf(commit.topics, context)
  const steps = commitInSteps(commit, pace, context)
  return pace.isWide ? steps : runToCompletion(steps)
}

/** Responds with the error for every partition that the coordinator would have received. */
export function rejectOffsets(
  commit: Pick<Commit, 'topics' | 'hasIds'>,
  errorCode: number,
  context: HandlerContext,
): CommitResponse | Steps<CommitResponse> {
  const { topics } = commit
  return respond(
    topics,
    findTopics(commit, context.image()),
    paceOf(topics, context),
    failure(errorCode),
  )
}

const failure = (errorCode: number): Outcome => ({ errorCodeOf: () => errorCode })

const paceOf = (topics: readonly RequestTopic[], { clock }: HandlerContext): Pace =>
  new Pace(clock, topics.length + countPartitions(topics))

/** Validates and encodes the offsets. The last step rechecks the topics and commits. */
function* commitInSteps(commit: Commit, pace: Pace, context: HandlerContext): Steps<Committed> {
  const { topics } = commit
  const image = context.image()
  const topicImages: (TopicImage | undefined)[] = []
  const offsets = []
  for (const topic of topics) {
    const topicImage = findTopic(image, topic, commit.hasIds)
    const partitions = []
    for (const each of topic.partitions) {
      if (isAccepted(topicImage, each.partitionIndex))
        partitions.push({
          partition: each.partitionIndex,
          offset: each.committedOffset,
          leaderEpoch: each.committedLeaderEpoch,
          metadata: each.committedMetadata,
        })
      if (pace.endsStep()) yield
    }
    topicImages.push(topicImage)
    offsets.push({ name: topicImage?.name ?? topic.name, topicId: topicImage?.id, partitions })
    if (pace.endsStep()) yield
  }
  const prepared = yield* context.groups.prepareCommit(commit.toRequest(offsets), pace)
  // The client got no response, so it may have deleted the offsets since. Its newer commits are
  // protected by the coordinator, however the connection has ended.
  if (pace.isWide && context.connection.closed)
    return Promise.resolve(
      respond(topics, topicImages, pace, failure(errorCodes.COORDINATOR_NOT_AVAILABLE)),
    )
  const latest = context.image()
  const isOutdated =
    latest.topicsById !== image.topicsById &&
    findTopics(commit, latest).some((after, index) => !acceptsSame(topicImages[index], after))
  // Another attempt in slices could be outdated too.
  if (isOutdated) return runToCompletion(commitInSteps(commit, pace, context))
  return context.groups.commitOffsets(prepared, () => respond(topics, topicImages, pace, prepared))
}

const findTopic = (image: Image, { name, topicId }: RequestTopic, hasIds: boolean) =>
  hasIds ? image.topicsById.get(topicId) : image.topicsByName.get(name)

const findTopics = (
  { topics, hasIds }: Pick<Commit, 'topics' | 'hasIds'>,
  image: Image,
): TopicImages => topics.map(topic => findTopic(image, topic, hasIds))

const isAccepted = (topicImage: TopicImage | undefined, partition: number): boolean =>
  partitionOf(topicImage, partition) !== undefined && readOnlyReason(topicImage) === null

const acceptsSame = (before: TopicImage | undefined, after: TopicImage | undefined): boolean =>
  before?.id === after?.id &&
  before?.partitions.length === after?.partitions.length &&
  readOnlyReason(before) === readOnlyReason(after)

/** Returns an error code for every requested partition. Only a wide response needs a job. */
function respond(
  requested: readonly RequestTopic[],
  topicImages: TopicImages,
  pace: Pace,
  outcome: Outcome,
): CommitResponse | Steps<CommitResponse> {
  const steps = respondInSteps(requested, topicImages, pace, outcome)
  return pace.isWide ? steps : runToCompletion(steps)
}

function* respondInSteps(
  requested: readonly RequestTopic[],
  topicImages: TopicImages,
  pace: Pace,
  outcome: Outcome,
): Steps<CommitResponse> {
  const topics: CommitResponse['topics'][number][] = []
  for (const { name, topicId, partitions } of requested) {
    const topicImage = topicImages[topics.length]
    const responses = []
    for (const { partitionIndex, committedMetadata } of partitions) {
      const errorCode = isAccepted(topicImage, partitionIndex)
        ? outcome.errorCodeOf(committedMetadata)
        : rejectionOf(topicImage)
      responses.push({ partitionIndex, errorCode })
      if (pace.endsStep()) yield
    }
    topics.push({ name, topicId, partitions: responses })
    if (pace.endsStep()) yield
  }
  return { topics }
}

function rejectionOf(topicImage: TopicImage | undefined): number {
  if (topicImage === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  return readOnlyReason(topicImage) === null
    ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    : errorCodes.POLICY_VIOLATION
}
