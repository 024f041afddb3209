import type { NodeId } from '@trimaran/common'
import { formatNodes } from '@trimaran/common/format'
import type { UnreachablePeer } from '@trimaran/transport/rpc/peer-links'

/** Returns one line per distinct warning, because several nodes often report the same one. */
export function warningLines(
  nodes: readonly { readonly id: NodeId; readonly warnings: readonly string[] }[],
): string[] {
  const reports = nodes.flatMap(({ id, warnings }) => warnings.map(text => ({ id, text })))
  return Array.from(
    Map.groupBy(reports, each => each.text),
    ([text, same]) => {
      const ids = same.map(({ id }) => id)
      return `WARNING from ${formatNodes(ids)}: ${text}`
    },
  )
}

const describePeer = ({ nodeId, address }: UnreachablePeer): string =>
  nodeId === null ? `bootstrap server ${address}` : `node ${nodeId}${address && ` at ${address}`}`

export const unreachableText = (peer: UnreachablePeer): string =>
  `${describePeer(peer)} is unreachable: ${peer.reason}`

/**
 * Returns one line per peer and reason, listing the nodes that cannot reach it. `nodes` are all
 * members of the cluster, because peers keep dialing a decommissioned node for a while.
 */
export function unreachableLines(
  nodes: readonly {
    readonly id: NodeId
    readonly state?: string
    readonly unreachable: readonly UnreachablePeer[]
  }[],
): string[] {
  // A stopped node is expected to refuse connections, which says nothing about the network.
  const isStopped = ({ nodeId, reason }: UnreachablePeer): boolean =>
    reason.includes('ECONNREFUSED') &&
    nodes.some(({ id, state }) => id === nodeId && state === 'down')
  const reports = nodes
    .flatMap(({ id, unreachable }) => unreachable.map(peer => ({ id, peer })))
    .filter(({ peer }) => peer.nodeId === null || nodes.some(({ id }) => id === peer.nodeId))
    .filter(({ peer }) => !isStopped(peer))
  return Array.from(Map.groupBy(reports, ({ peer }) => unreachableText(peer)).values(), same => {
    const { peer } = same[0] as (typeof same)[number]
    const from = formatNodes(same.map(({ id }) => id))
    return `${from} cannot reach ${describePeer(peer)}: ${peer.reason}`
  })
}
