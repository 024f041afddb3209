import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { FaultScope } from '../../cluster/fault-api.ts'

/** Reports names that a finished test never used. A typo would otherwise only skip the faults. */
export function unmatchedScope(cluster: TestCluster, scope: FaultScope): string[] {
  const usedNames = {
    topics: () => cluster.topicNames(),
    group: () => cluster.groupIds(),
    clientId: () => [...new Set(cluster.requests.all().flatMap(each => each.clientId ?? []))],
  }
  return (['topics', 'group', 'clientId'] as const).flatMap(option =>
    [scope[option] ?? []].flat().flatMap(name => {
      const used = usedNames[option]()
      if (used.includes(name)) return []
      return [
        `the option ${option} names '${name}', but the test used ${used.join(', ') || 'none'}`,
      ]
    }),
  )
}
