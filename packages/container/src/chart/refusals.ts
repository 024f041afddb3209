/** Says why an installation or an upgrade over existing data must not go on. */
import type { Listed } from './kubernetes.ts'
import type { Plan, State } from './plan.ts'

export function refusalOf(plan: Plan, state: State, pods: readonly Listed[]): string | null {
  const anew = `For a new cluster, uninstall this one and delete its claims (data-${plan.name}-…) first.`
  if (plan.controllers !== state.controllers)
    return `controllers.replicas is fixed at installation: set it to ${state.controllers} again. ${anew}`
  if (plan.voters !== state.voters)
    return `The voters are fixed at installation, since another list could found a second quorum: set voters=${state.voters}, and keep at least as many replicas. ${anew}`
  if (plan.clusterId !== state.clusterId)
    return `The volumes belong to another cluster id: set clusterId=${state.clusterId}. ${anew}`
  if (plan.volumeBytes < state.volumeBytes)
    return `persistence.size is less than the ${state.volumeBytes / 2 ** 20}Mi that the volumes have. They cannot shrink, and the shorter retention would delete records.`
  if (pods.length === 0) {
    if (plan.replicas >= state.replicas) return null
    return `The volumes are those of ${state.replicas} brokers, and the last ones may hold the only copies of records. Install with replicas=${state.replicas}, and then upgrade to ${plan.replicas}.`
  }
  if (plan.protocol !== state.protocol)
    return `The nodes speak ${state.protocol}, and could not work with nodes that speak ${plan.protocol}. To change tls.enabled or auth.enabled, uninstall and install again; the data stay.`
  return null
}

const poolOf = ({ name }: Listed): string => name.replace(/-\d+$/, '')
const ordinalOf = ({ name }: Listed): number => Number(/\d+$/.exec(name)?.[0])

/**
 * A StatefulSet replaces its pods from the last one down, and does not look at those further down. Returns the pods
 * that would be missing while it stops a ready one. After a bad upgrade that is none, so the upgrade can be undone.
 */
export const missingInRollout = (pods: readonly Listed[]): Listed[] =>
  pods.filter(
    pod =>
      !pod.isReady &&
      pods.some(
        other =>
          other.isReady && poolOf(other) === poolOf(pod) && ordinalOf(other) > ordinalOf(pod),
      ),
  )
