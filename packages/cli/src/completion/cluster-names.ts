import { withClient } from '@trimaran/client'
import { resolveBootstrapServers } from '@trimaran/local-cluster/processes/local-bootstrap'
import { apis } from '@trimaran/protocol'
import type { ExplicitOptions } from '../program/define-command.ts'
import {
  bootstrapServerEnvVar,
  resolveBrokerConnection,
  clusterDirEnvVar,
} from '../program/cluster-selection.ts'

/** Fetches names from the cluster that the command being completed would connect to. */
export async function clusterNames(
  kind: 'topic' | 'group',
  explicitOptions: ExplicitOptions,
): Promise<readonly string[]> {
  const { value, security } = await resolveBrokerConnection(explicitOptions)
  const bootstrapServer = String(
    value ??
      (explicitOptions['bootstrapServer'] as string | undefined) ??
      process.env[bootstrapServerEnvVar] ??
      resolveBootstrapServers(process.env[clusterDirEnvVar]),
  )
  return withClient({ bootstrapServer, security, retryTimeoutMs: 0 }, async client => {
    const { brokers, topics } = await client.metadata(kind === 'topic' ? null : [])
    if (kind === 'topic') return topics.map(({ name }) => name ?? '')
    const responses = await Promise.all(
      brokers.map(async ({ nodeId }) => (await client.broker(nodeId)).request(apis.listGroups, {})),
    )
    return responses.flatMap(({ groups }) => groups.map(({ groupId }) => groupId))
  })
}
