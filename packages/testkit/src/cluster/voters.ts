/** Adds and removes the quorum voters of an in-process test cluster (KIP-853). */
import { ClusterError, type NodeId, zeroUuid } from '@trimaran/common'
import type { ControllerRequests } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { type Admin, requireSuccess } from './admin.ts'
import { loopbackHost } from './node-config.ts'

export async function addVoter(admin: Admin, nodeId: NodeId): Promise<void> {
  const { node, ports } = admin.nodes.get(nodeId)
  if (node === null) throw new ClusterError('RPC_UNAVAILABLE', `node ${nodeId} is not running`)
  const { directoryId } = node.raft.core.state.config
  const endpoint = { host: loopbackHost, port: ports.node, waitsForCommit: true }
  await changeVoters(admin, 'addRaftVoter', { clusterId: null, nodeId, directoryId, ...endpoint })
}

export async function removeVoter(admin: Admin, nodeId: NodeId): Promise<void> {
  const voters = admin.nodes.nodeWithNewestMetadata?.raft.status.voters
  const voter = voters?.find(each => each.nodeId === nodeId)
  const directoryId = voter?.directoryId ?? zeroUuid
  await changeVoters(admin, 'removeRaftVoter', { clusterId: null, nodeId, directoryId })
}

/** Retries the request until it completes, for example while a new voter catches up. */
async function changeVoters<K extends 'addRaftVoter' | 'removeRaftVoter'>(
  admin: Admin,
  kind: K,
  request: ControllerRequests[K]['request'],
): Promise<void> {
  const outcome = await admin.waits.retryUntil(async () => {
    const { controller } = admin.nodes
    if (controller === null || admin.nodes.connectedTo(controller).length === 0) return null
    const response = await admin.request(kind, request)
    return response.errorCode === errorCodes.REQUEST_TIMED_OUT ? null : response
  }, 'the voters did not change')
  requireSuccess(kind, outcome)
}
