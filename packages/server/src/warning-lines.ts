import type { NodeId } from '@trimaran/common'
import type { UnreachablePeer } from '@trimaran/transport/rpc/peer-links'

/** Returns a line for each warning of the nodes. Several nodes often give the same one. */
export function warningLines(
  nodes: readonly { readonly id: NodeId; readonly warnings: readonly string[] }[],
): string[] {
  const told = nodes.flatMap(({ id, warnings }) => warnings.map(text => ({ id, text })))
  return Array.from(
    Map.groupBy(told, each => each.text),
    ([text, same]) => {
      const ids = same.map(({ id }) => id).join(', ')
      return `WARNING of ${same.length === 1 ? 'node' : 'nodes'} ${ids}: ${text}`
    },
  )
}

const nameOf = ({ nodeId, address }: UnreachablePeer): string =>
  nodeId === null ? `bootstrap server ${address}` : `node ${nodeId}${address && ` at ${address}`}`

export const unreachableText = (peer: UnreachablePeer): string =>
  `${nameOf(peer)} is unreachable: ${peer.reason}`

/** Returns a line for each peer and reason, with the nodes that do not reach it. */
export function unreachableLines(
  nodes: readonly { readonly id: NodeId; readonly unreachable: readonly UnreachablePeer[] }[],
): string[] {
  const told = nodes.flatMap(({ id, unreachable }) => unreachable.map(peer => ({ id, peer })))
  return Array.from(Map.groupBy(told, ({ peer }) => unreachableText(peer)).values(), same => {
    const { peer } = same[0] as (typeof same)[number]
    const from = `${same.length === 1 ? 'node' : 'nodes'} ${same.map(({ id }) => id).join(', ')}`
    return `${nameOf(peer)} is unreachable from ${from}: ${peer.reason}`
  })
}
