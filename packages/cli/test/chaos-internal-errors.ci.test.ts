import { loadClientSecurity, parseClientProperties } from '@trimaran/terminal/client-properties'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { InternalErrorWatch } from '../src/commands/chaos-internal-errors.ts'

test('a chaos run knows whether its user may see internal errors', async () => {
  const users = { nobody: { acls: [] }, monitor: { acls: [{ cluster: true, allow: 'describe' }] } }
  const cluster = await startCluster({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT', users } })
  onTestFinished(() => cluster.stop())
  const uncheckedFor = async (user: string) => {
    const lines = cluster.credentials(user).properties.match(/.*=.*/g)
    const security = await loadClientSecurity(parseClientProperties(lines))
    const { bootstrapServers } = cluster
    const watch = await InternalErrorWatch.start({ bootstrapServers, security })
    return (await watch.finish()).internalErrorsUnchecked
  }
  expect(await uncheckedFor('monitor')).toBeNull()
  expect(await uncheckedFor('nobody')).toContain('DESCRIBE on the cluster')
}, 60_000)
