export { ClusterError } from '@trimaran/common'

export { ClusterNode } from './node.ts'
export type { ClusterNodeOptions } from './node/node-options.ts'
export type { NodeStatus, PartitionStatus } from './node/status/node-status.ts'
export type { PeerAddress, PeerLinks, PeerReceiver } from '@trimaran/transport/rpc/peer-links'
