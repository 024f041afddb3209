/**
 * A cluster stores min.insync.replicas at its first start, and then ignores server.properties. A
 * higher value, for example after scaling to three brokers, must therefore be applied through the
 * admin API.
 */
import { requireSuccess } from '@trimaran/admin/client'
import {
  alterConfigs,
  brokerResource,
  configSources,
  describeConfigs,
  topicResource,
} from '@trimaran/admin/configs'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { formatCount } from '@trimaran/common/tool'
import { printWarning } from '@trimaran/terminal/output'
import { collectErrors } from './reconcile.ts'

const key = 'min.insync.replicas'
const allBrokers = [brokerResource('')]

/** Raises the stored value if that is safe, and otherwise warns. Returns the cluster's errors. */
export async function reconcileMinInsync(
  client: ClusterClient,
  desired: number,
): Promise<string[]> {
  const [result] = await describeConfigs(client, allBrokers, { keys: [key] })
  if (result !== undefined) requireSuccess(result)
  const stored = Number(result?.configs[0]?.value ?? 1)
  if (stored === desired) return []
  const reasonToKeep =
    desired < stored
      ? 'The chart never lowers it.'
      : await availabilityRisk(client, stored, desired)
  if (reasonToKeep === null) {
    const statuses = await alterConfigs(client, allBrokers, [[key, String(desired)]])
    return collectErrors(statuses, `Raised ${key} from ${stored} to ${desired}.`).map(
      text => `${key}: ${text}`,
    )
  }
  printWarning(
    `The Helm values set ${key}=${desired}, but the cluster keeps ${stored}. ${reasonToKeep} ` +
      `To apply it: trimaran configs alter broker default --set ${key}=${desired}`,
  )
  return []
}

/**
 * Describes the topics that would reject writes with the new value, or returns null if there are
 * none. The effective minimum is capped at a topic's replication factor, so topics with at most
 * `stored` replicas are unaffected.
 */
async function availabilityRisk(
  client: ClusterClient,
  stored: number,
  desired: number,
): Promise<string | null> {
  const { topics } = await client.metadata(null)
  const candidates = topics
    .filter(({ partitions }) =>
      partitions.some(
        ({ replicaNodes: { length }, isrNodes }) =>
          length > stored && (length <= desired || isrNodes.length < desired),
      ),
    )
    .map(({ name }) => topicResource(name ?? ''))
  if (candidates.length === 0) return null
  const affected = (await describeConfigs(client, candidates, { keys: [key] })).filter(
    ({ configs }) => configs[0]?.configSource !== configSources.topic,
  )
  const [first] = affected
  if (first === undefined) return null
  return (
    `${formatCount(affected.length, 'topic')}, including ${printable(first.resourceName)}, would reject ` +
    'writes now or whenever a broker restarts. Wait for replicas that are out of sync, or add ' +
    'replicas with trimaran reassign.'
  )
}
