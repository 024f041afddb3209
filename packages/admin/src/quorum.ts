import type { HostPort } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from '@trimaran/client'
import { requireSuccess, ResponseError } from './client.ts'

export interface QuorumMember {
  readonly id: number
  readonly directoryId: string
  /** The offset is −1 if it is not known. */
  readonly logEndOffset: number
  readonly lastFetchTimestampMs: number
  readonly lastCaughtUpTimestampMs: number
  /** The address that other nodes use to reach the member, or null if unknown. */
  readonly address: HostPort | null
}

export interface Quorum {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly voters: readonly QuorumMember[]
  readonly observers: readonly QuorumMember[]
}

/** Returns the quorum as described by its leader, with voters and observers sorted by id. */
export async function describeQuorum(client: Pick<ClusterClient, 'request'>): Promise<Quorum> {
  const response = await client.request(apis.describeQuorum, {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  })
  const quorum = response.topics[0]?.partitions[0]
  const errorCode =
    response.errorCode === errorCodes.NONE
      ? (quorum?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR)
      : response.errorCode
  if (quorum === undefined || errorCode !== errorCodes.NONE)
    throw new ResponseError({ errorCode, errorMessage: response.errorMessage })
  const member = (replica: (typeof quorum.currentVoters)[number]): QuorumMember => {
    const [listener] =
      response.nodes?.find(({ nodeId }) => nodeId === replica.replicaId)?.listeners ?? []
    return {
      id: replica.replicaId,
      directoryId: replica.replicaDirectoryId,
      logEndOffset: replica.logEndOffset,
      lastFetchTimestampMs: replica.lastFetchTimestamp,
      lastCaughtUpTimestampMs: replica.lastCaughtUpTimestamp,
      address: listener === undefined ? null : { host: listener.host, port: listener.port },
    }
  }
  const { leaderId, leaderEpoch, highWatermark } = quorum
  return {
    leaderId,
    leaderEpoch,
    highWatermark,
    voters: quorum.currentVoters.map(member).toSorted(byId),
    observers: quorum.observers.map(member).toSorted(byId),
  }
}

const byId = (a: QuorumMember, b: QuorumMember): number => a.id - b.id

/** The name of the quorum's listener in Kafka's configuration files. */
const controllerListener = 'CONTROLLER'

/** Adds a caught-up node as a voter. Throws if the quorum rejects the change. */
export async function addVoter(
  client: ClusterClient,
  { id, directoryId, address }: Pick<QuorumMember, 'id' | 'directoryId'> & { address: HostPort },
  timeoutMs: number,
): Promise<void> {
  const response = await client.request(
    apis.addRaftVoter,
    {
      clusterId: null,
      timeoutMs,
      voterId: id,
      voterDirectoryId: directoryId,
      listeners: [{ name: controllerListener, ...address }],
      ackWhenCommitted: true,
    },
    timeoutMs,
  )
  requireSuccess(response)
}

/** Removes the voter with this id and directory id. Throws if the quorum rejects the change. */
export async function removeVoter(
  client: ClusterClient,
  voterId: number,
  voterDirectoryId: string,
): Promise<void> {
  const request = { clusterId: null, voterId, voterDirectoryId }
  requireSuccess(await client.request(apis.removeRaftVoter, request))
}
