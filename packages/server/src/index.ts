export { ClusterError } from '@trimaran/common'

export type { LeaderlessReport, LeaderlessState } from '@trimaran/diagnostics/leaderless'
export { ClusterNode } from './node.ts'
export type { ClusterNodeOptions, NodeConfig } from './node/node-options.ts'
export type { BrokerStateName, NodeStatus, PartitionStatus } from './node/status/node-status.ts'
export type { PeerAddress, PeerLinks, PeerReceiver } from '@trimaran/transport/rpc/peer-links'
