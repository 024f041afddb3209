/**
 * Serves CommitMirrorOffsets. The revisions are checked in the same turn in which the commit enters
 * the group's queue. A delayed request therefore either fails, or precedes every commit that this
 * coordinator accepts under a later revision.
 */
import { must, runToCompletion } from '@trimaran/common'
import { featureLevelOf, mirrorGroupId } from '@trimaran/metadata'
import { errorCodes, type privateApis, type RequestOf } from '@trimaran/protocol'
import { withCheckpoints } from '../api/91-alter-share-group-offsets.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { partitionOf } from '../metadata/topics.ts'

type Request = RequestOf<typeof privateApis.commitMirrorOffsets>
type Results = readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]

function checkRevisions({ topics }: Request, context: HandlerContext): number {
  for (const { topicId, revision, partitions } of topics) {
    const topic = context.image().topicsById.get(topicId)
    if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
    const { mirror } = topic
    // This broker's metadata is behind, so the client must retry.
    if ((mirror?.revision ?? 0) < revision) return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
    if (mirror?.revision !== revision || mirror.state !== 'mirroring')
      return errorCodes.INVALID_UPDATE_VERSION
    if (partitions.some(({ partition }) => partitionOf(topic, partition) === undefined))
      return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  }
  return errorCodes.NONE
}

const firstError = (topics: Results): number =>
  topics.flatMap(topic => topic.partitions).find(each => each.errorCode !== errorCodes.NONE)
    ?.errorCode ?? errorCodes.NONE

const topicNameOf = (topicId: string, context: HandlerContext): string =>
  must(context.image().topicsById.get(topicId), 'the topic was checked').name

async function commitOffsets(
  { groupId, topics }: Request,
  context: HandlerContext,
): Promise<number> {
  const preparing = context.groups.prepareCommit({
    groupId,
    arrivedMs: context.arrivedMs,
    generationId: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    supportsMemberEpoch: true,
    topics: topics.map(({ topicId, partitions }) => ({
      name: topicNameOf(topicId, context),
      topicId,
      // A Java consumer would wait for the target to reach an epoch of the source.
      partitions: partitions.map(each => ({ ...each, leaderEpoch: -1 })),
    })),
  })
  const commit = runToCompletion(preparing)
  return context.groups.commitOffsets(commit, () => {
    const partitions = topics.flatMap(topic => topic.partitions)
    const codes = partitions.map(({ metadata }) => commit.errorCodeOf(metadata))
    return codes.find(code => code !== errorCodes.NONE) ?? errorCodes.NONE
  })
}

async function setShareOffsets(request: Request, context: HandlerContext): Promise<number> {
  if (featureLevelOf(context.image(), 'share.version') === 0) return errorCodes.UNSUPPORTED_VERSION
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicName: topicNameOf(topicId, context),
    partitions: partitions.map(each => ({
      partitionIndex: each.partition,
      startOffset: each.offset,
    })),
  }))
  const change = await withCheckpoints({ groupId: request.groupId, topics }, context)
  const errorCode = checkRevisions(request, context)
  if (errorCode !== errorCodes.NONE) return errorCode
  const response = await context.shareGroups.alterOffsets(change)
  return response.errorCode || firstError(response.responses)
}

/** OffsetDelete has no revision, so a delayed one could delete offsets after the promotion. */
async function deleteOffsets(request: Request, context: HandlerContext): Promise<number> {
  const { groupId } = request
  const topics = request.topics.map(({ topicId, partitions }) => {
    const name = topicNameOf(topicId, context)
    return { name, topicName: name, partitions: partitions.map(each => each.partition) }
  })
  if (request.isShareGroup) {
    const { errorCode, responses } = await context.shareGroups.deleteOffsets({ groupId, topics })
    return unlessAbsent(errorCode) || firstError([{ partitions: responses.filter(hasFailed) }])
  }
  const deleted = await context.groups.deleteOffsets({ groupId, topics })
  return unlessAbsent(deleted.errorCode) || firstError(deleted.topics)
}

/** A repeated deletion succeeds. */
const unlessAbsent = (errorCode: number): number =>
  errorCode === errorCodes.GROUP_ID_NOT_FOUND || errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    ? errorCodes.NONE
    : errorCode

const hasFailed = ({ errorCode }: { readonly errorCode: number }): boolean =>
  unlessAbsent(errorCode) !== errorCodes.NONE

/** The checkpoints' offsets are versions, which only increase. */
const isDeletion = ({ groupId, topics }: Request): boolean =>
  groupId !== mirrorGroupId &&
  topics.length > 0 &&
  topics.every(
    ({ partitions }) => partitions.length > 0 && partitions.every(at => at.offset === -1),
  )

export async function syncOffsets(
  request: Request,
  context: HandlerContext,
): Promise<{ errorCode: number }> {
  const commit = request.isShareGroup ? setShareOffsets : commitOffsets
  const store = isDeletion(request) ? deleteOffsets : commit
  return { errorCode: checkRevisions(request, context) || (await store(request, context)) }
}
