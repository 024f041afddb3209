import { withClient } from '@trimaran/client'
import { errorCodes, privateApis } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'

test('the tier ownership commands need ALTER on the cluster, and have a dry run', async () => {
  const security = { protocol: 'SASL_PLAINTEXT' }
  const cluster = await startCluster({ nodes: 1, tieredStorage: true, security })
  onTestFinished(() => cluster.stop())
  await cluster.createTopic({ name: 'orders', configs: { 'remote.storage.enable': 'true' } })
  function tier(line: string, user = 'admin') {
    const properties = Object.entries(cluster.credentials(user).librdkafka)
    const flags = properties.flatMap(([key, value]) => ['-X', `${key}=${value}`])
    return command(['tier', ...line.split(' '), '-b', cluster.bootstrapServers, ...flags])
  }
  const json = async (line: string) => JSON.parse((await tier(`${line} --json`)).stdout)

  for (const name of ['confirm-move', 'fork', 'take-over'])
    expect(await tier(`${name} --yes`, 'alice')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('needs ALTER on the cluster'),
    })
  const { tierId } = await json('fork --dry-run')
  expect((await tier('take-over --yes')).stdout).toContain('already owns')
  expect((await tier('confirm-move --yes')).stdout).toContain('No move needs')
  const forked = await json('fork --yes')
  expect(forked.tierId).not.toBe(tierId)
  expect((await tier('take-over --dry-run')).stdout).toMatch(
    new RegExp(`${tierId}/[^]*permanently delete[^]*first waits up to`),
  )
  expect(await json('take-over --yes')).toMatchObject({
    isDone: true,
    tierId: forked.tierId,
    targets: [{ tierId }],
  })
  expect(await json('take-over --yes')).toMatchObject({ isDone: false, targets: [] })
})

test('AlterTier rejects an unknown operation, and a cluster without tiered storage', async () => {
  const cluster = await startCluster({ nodes: 1 })
  onTestFinished(() => cluster.stop())
  const bootstrapServer = cluster.bootstrapServers
  expect(await command(`tier fork --yes -b ${bootstrapServer}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Tiered storage is disabled'),
  })
  const request = { operation: 'erase', expectedTierId: 'x' }
  expect(
    await withClient({ bootstrapServer }, client => client.request(privateApis.alterTier, request)),
  ).toMatchObject({
    errorCode: errorCodes.INVALID_REQUEST,
    errorMessage: expect.stringContaining('fork or takeOver'),
  })
})
