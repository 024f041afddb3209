import { ClusterError, type NodeId } from '@trimaran/common'
import type { NodeHandles } from './node-handles.ts'

type NodeGroups = readonly (readonly NodeId[])[]

/**
 * Validates the arguments of `partition`, and returns the sides of the network partition. A single
 * group is partitioned from all other nodes.
 */
export function partitionSides(nodes: NodeHandles, groups: NodeGroups): NodeGroups {
  const listed = groups.flat()
  for (const nodeId of listed) nodes.get(nodeId)
  const duplicate = listed.find((nodeId, index) => listed.indexOf(nodeId) !== index)
  if (duplicate !== undefined)
    throw new ClusterError('BAD_CONFIG', `node ${duplicate} is listed twice in the partition`)
  const rest = nodes.ids.filter(nodeId => !listed.includes(nodeId))
  return groups.length === 1 && rest.length > 0 ? [...groups, rest] : groups
}
