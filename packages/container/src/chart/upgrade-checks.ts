/** Checks whether an installation or upgrade over existing data is safe. */
import type { ListedObject } from './kubernetes.ts'
import type { ReleaseValues, HookState } from './release-state.ts'

export function findUpgradeError(
  release: ReleaseValues,
  state: HookState,
  pods: readonly ListedObject[],
): string | null {
  const newClusterHint = `For a new cluster, first uninstall this one and delete its PVCs (data-${release.name}-…).`
  if (release.controllers !== state.controllers)
    return `controllers.replicas cannot change after installation: set it back to ${state.controllers}. ${newClusterHint}`
  if (release.voters !== state.voters)
    return `The voters cannot change after installation, since a different list could bootstrap a second quorum: set voters=${state.voters}, and keep at least as many replicas. ${newClusterHint}`
  if (release.clusterId !== state.clusterId)
    return `The volumes belong to another cluster id: set clusterId=${state.clusterId}. ${newClusterHint}`
  if (release.volumeBytes < state.volumeBytes)
    return `persistence.size is less than the current volume size of ${state.volumeBytes / 2 ** 20}Mi. Volumes cannot shrink, so set it to at least that size.`
  if (pods.length === 0) {
    if (release.replicas >= state.replicas) return null
    return `The volumes belong to ${state.replicas} brokers, and the highest-numbered ones may hold the only copies of records. Install with replicas=${state.replicas}, and then upgrade to ${release.replicas}.`
  }
  if (release.protocol !== state.protocol)
    return `The nodes use ${state.protocol} and cannot communicate with nodes that use ${release.protocol}. To change tls.enabled or auth.enabled, uninstall and reinstall; the data is kept.`
  return findSpreadError(release, pods)
}

/**
 * A pod whose volume is tied to a crowded host could not be scheduled again once the spread is
 * required. The hook may read neither volumes nor nodes, so the operator must decide.
 */
function findSpreadError(release: ReleaseValues, pods: readonly ListedObject[]): string | null {
  const affected = pods.filter(
    pod =>
      pod.unconstrainedHost !== undefined &&
      release.poolsWithDefaultSpread?.includes(statefulSetOf(pod)) === true,
  )
  const groups = Map.groupBy(affected, pod => `${statefulSetOf(pod)} ${pod.unconstrainedHost}`)
  const sharing = [...groups.values()].find(group => group.length > 1)
  if (sharing === undefined) return null
  return `The pods ${sharing.map(({ name }) => name).join(', ')} share the Kubernetes node ${sharing[0]?.unconstrainedHost}, and this upgrade spreads the pods over all nodes. Set spreadOverHosts=required if their volumes can move or there is no other node, or spreadOverHosts=preferred if the volumes are tied to that node.`
}

/**
 * The default policy, `Local`, would cut clients off from every broker that does not run on its
 * advertised host.
 */
export const trafficPolicyError =
  "To preserve clients' addresses, a NodePort accepts connections only on the pod's own Kubernetes node, which the advertised host may not be. Use {nodeName} or {nodeIP} in external.host, or set external.trafficPolicy=Local if each host always leads to its broker's node. With external.trafficPolicy=Cluster any node works, but ACLs and limits see the nodes' addresses instead of the clients'."

const statefulSetOf = ({ name }: ListedObject): string => name.replace(/-\d+$/, '')
const ordinalOf = ({ name }: ListedObject): number => Number(/\d+$/.exec(name)?.[0])

/**
 * Returns the unready pods that would still be down when a rollout stops a ready pod. A StatefulSet
 * replaces pods from the highest ordinal down and ignores the readiness of lower ones. A failed
 * upgrade leaves only the highest-numbered pods unready, so the result is then empty and a rollback
 * is allowed.
 */
export const unreadyDuringRollout = (pods: readonly ListedObject[]): ListedObject[] =>
  pods.filter(
    pod =>
      !pod.isReady &&
      pods.some(
        other =>
          other.isReady &&
          statefulSetOf(other) === statefulSetOf(pod) &&
          ordinalOf(other) > ordinalOf(pod),
      ),
  )
