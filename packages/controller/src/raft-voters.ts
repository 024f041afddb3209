import { type NodeId, type VoterChange, type VoterChangeError, zeroUuid } from '@trimaran/common'
import type { ControllerRequests, CallOutcome } from '@trimaran/metadata'
import { type Cluster, type Command, type Decision, failure, success } from './cluster.ts'

/**
 * Handles AddRaftVoter and RemoveRaftVoter (KIP-853). The Raft layer validates the change; this
 * file maps its rejections to Kafka error codes.
 */

type AddRequest = ControllerRequests['addRaftVoter']['request']
type RemoveRequest = ControllerRequests['removeRaftVoter']['request']

export function decideMembership(
  cluster: Cluster,
  {
    kind,
    request,
  }: Extract<Command, { kind: 'addRaftVoter' | 'removeRaftVoter' | 'unregisterController' }>,
): Decision<CallOutcome> {
  if (kind === 'addRaftVoter') return addRaftVoter(cluster, request)
  return kind === 'removeRaftVoter'
    ? removeRaftVoter(cluster, request)
    : unregisterController(cluster, request)
}

function addRaftVoter(cluster: Cluster, request: AddRequest): Decision<CallOutcome> {
  const { nodeId, directoryId, host, port, waitsForCommit } = request
  const error = validationError(cluster, request)
  if (error !== null) return rejectImmediately(error)
  if (directoryId === zeroUuid) {
    return rejectImmediately(
      invalid(
        `The request for node ${nodeId} has no directory id. A voter needs both a node id and a directory id.`,
      ),
    )
  }
  const voter = { nodeId, directoryId, host, port }
  return startVoterChange(cluster, { kind: 'add', voter }, waitsForCommit)
}

function removeRaftVoter(cluster: Cluster, request: RemoveRequest): Decision<CallOutcome> {
  const { nodeId, directoryId } = request
  const error = validationError(cluster, request)
  if (error !== null) return rejectImmediately(error)
  const knownDirectoryId = directoryId === zeroUuid ? null : directoryId
  return startVoterChange(cluster, { kind: 'remove', nodeId, directoryId: knownDirectoryId }, true)
}

/**
 * Controllers have no registration record here. Until its session expires, a stopped one remains an
 * observer, and its release limits the metadata format. This ends that session.
 */
function unregisterController(
  { config, image }: Cluster,
  { controllerId: id }: ControllerRequests['unregisterController']['request'],
): Decision<CallOutcome> {
  const { leaderId, voters, observers } = config.describeQuorum()
  if (id === leaderId)
    return rejectImmediately(invalid(`Controller ${id} is active and cannot unregister itself.`))
  if (voters.some(({ nodeId }) => nodeId === id))
    return rejectImmediately(
      invalid(`Controller ${id} is a voter. Remove it from the quorum first.`),
    )
  const isObserver = observers.some(({ nodeId }) => nodeId === id) && !image.brokers.has(id)
  // Tools unregister a voter right after its removal, when its session may have expired already.
  if (!isObserver && config.wasVoter?.(id) !== true)
    return rejectImmediately(
      failure('CONTROLLER_ID_NOT_REGISTERED', `Controller ID ${id} is not currently registered.`),
    )
  if (isObserver) config.forgetObserver?.(id)
  return { records: [], response: success }
}

function startVoterChange(
  cluster: Cluster,
  change: VoterChange,
  awaitsCommit: boolean,
): Decision<CallOutcome> {
  const result = cluster.config.changeVoters(change)
  if (typeof result === 'string') return rejectImmediately(toKafkaError(result, change))
  return {
    records: [],
    response: success,
    requiredCommitOffset: awaitsCommit ? result.endOffset : 0,
  }
}

/** Rejections do not wait for a commit, because the quorum may be unable to make progress. */
const rejectImmediately = (response: CallOutcome): Decision<CallOutcome> => ({
  records: [],
  response,
  requiredCommitOffset: 0,
})

const invalid = (message: string): CallOutcome => failure('INVALID_REQUEST', message)

function validationError(
  { config }: Cluster,
  { clusterId, nodeId }: { readonly clusterId: string | null; readonly nodeId: NodeId },
): CallOutcome | null {
  if (clusterId !== null && clusterId !== config.clusterId) {
    const errorMessage = `The cluster id is ${config.clusterId}, not ${clusterId.slice(0, 64)}.`
    return failure('INCONSISTENT_CLUSTER_ID', errorMessage)
  }
  return nodeId < 0 ? invalid(`${nodeId} is not a valid node id.`) : null
}

function toKafkaError(rejection: VoterChangeError, change: VoterChange): CallOutcome {
  const { nodeId, directoryId } = change.kind === 'add' ? change.voter : change
  const key = `node ${nodeId} with directory ${directoryId ?? 'unknown'}`
  const retriable = (message: string): CallOutcome => failure('REQUEST_TIMED_OUT', message)
  switch (rejection) {
    case 'notLeading':
      return retriable('The leader of the quorum has not committed anything in its epoch yet.')
    case 'changePending':
      return retriable('Another voter change is not committed yet.')
    case 'duplicate':
      return failure(
        'DUPLICATE_VOTER',
        `Node ${nodeId} is a voter already; to replace its directory, remove it first.`,
      )
    case 'notFound':
      return failure('VOTER_NOT_FOUND', `The quorum has no voter matching ${key}.`)
    case 'notFetching':
      return retriable(`No replica matching ${key} is fetching the metadata log: start it first.`)
    case 'lagging':
      return retriable(`The replica ${key} has not caught up with the metadata log yet.`)
    case 'lastVoter':
      return invalid(`Node ${nodeId} is the only voter; a quorum has at least one.`)
    case 'noMajority':
      return retriable(
        `Removing node ${nodeId} would leave too few live voters for a majority. First restart or remove the voters that are down.`,
      )
  }
}
