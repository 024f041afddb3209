/** Builds the table of group members in the report of `cluster.explain()`. */
import { runToCompletion } from '@trimaran/common'
import type { MemberAssignment } from '@trimaran/coordinator'
import type { NodeHandles } from './node-handles.ts'

export const groupColumns = ['GROUP', 'TYPE', 'STATE', 'MEMBER', 'OWNS', 'REVOKING', 'PENDING']

/** Limits the members listed in a failing test's message. */
const rowsMax = 30

/** Returns one `explain()` row per group member. */
export function groupRows(nodes: NodeHandles): string[][] {
  const rows: string[][] = []
  for (const { node } of nodes.all) {
    const coordinator = node?.broker?.groups
    if (coordinator === undefined) continue
    const { groups } = runToCompletion(
      coordinator.listGroupsInSteps({ statesFilter: [], typesFilter: [] }),
    )
    for (const { groupId, groupType, groupState } of groups) {
      for (const { memberId, assigned, target } of coordinator.assignmentsOf(groupId)) {
        if (rows.length === rowsMax) return [...rows, groupColumns.map(() => '…')]
        const lists = [
          formatPartitions(assigned, []),
          formatPartitions(assigned, target),
          formatPartitions(target, assigned),
        ]
        rows.push([groupId, groupType, groupState, memberId, ...lists])
      }
    }
  }
  return rows
}

/** Formats the partitions that are not in `except`, as `orders:0,1;payments:3`. */
function formatPartitions(
  topics: MemberAssignment['assigned'],
  except: MemberAssignment['assigned'],
): string {
  const texts = topics.flatMap(({ topicName, partitions }) => {
    const excepted = new Set(except.find(each => each.topicName === topicName)?.partitions)
    const remaining = partitions.filter(each => !excepted.has(each))
    return remaining.length === 0 ? [] : `${topicName}:${remaining.join(',')}`
  })
  return texts.join(';') || '-'
}
