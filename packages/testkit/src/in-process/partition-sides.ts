import { ClusterError, type NodeId } from '@trimaran/common'
import type { Members } from './members.ts'
import { checkGroupsOfNodes } from './option-rules.ts'

type NodeGroups = readonly (readonly NodeId[])[]

/**
 * Validates the arguments of `partition`, and returns the sides of the network partition. A single
 * group is partitioned from all other nodes.
 */
export function partitionSides(members: Members, groups: NodeGroups): NodeGroups {
  checkGroupsOfNodes(groups)
  const named = groups.flat()
  for (const nodeId of named) members.get(nodeId)
  const twice = named.find((nodeId, at) => named.indexOf(nodeId) !== at)
  if (twice !== undefined)
    throw new ClusterError('BAD_CONFIG', `node ${twice} is listed twice in the partition`)
  const rest = members.ids.filter(nodeId => !named.includes(nodeId))
  return groups.length === 1 ? [...groups, rest] : groups
}
