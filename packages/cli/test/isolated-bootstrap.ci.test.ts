import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { start, until } from '@trimaran/test-support/testkit/clusters'
import { expect, test } from 'vitest'

const file = join(scratchDirectory(), 'client.properties')

test('a change succeeds although its only bootstrap server cannot reach the controller', async () => {
  // The user may not describe the cluster.
  const acls = [{ allow: ['create', 'delete'], topic: 'orders' }]
  const cluster = await start({ nodes: 3, security: { users: { owner: { acls } } } })
  writeFileSync(file, cluster.credentials('owner').properties)
  const { controller } = cluster.explain()
  const [isolated, peer] = [1, 2, 3].filter(id => id !== controller)
  const address = cluster.bootstrapServers.split(',')[isolated - 1]
  const run = (line: string) => command(`${line} -b ${address} --command-config ${file}`)

  cluster.partition([isolated], [controller, peer])
  await until(() => cluster.node(isolated).raft.status.role !== 'follower')
  await until(() => cluster.node(controller).image.brokers.get(isolated).fenced)
  expect(await run('topics create orders --replication-factor 1')).toMatchObject({ code: 0 })

  cluster.heal()
  await until(() => cluster.node(isolated).image.topicsByName.has('orders'))
  await until(() => cluster.node(isolated).broker.isRegisteredAndUnfenced)
  cluster.partition([isolated], [controller])
  await until(() => cluster.node(isolated).image.brokers.get(isolated).fenced)
  expect(await run('topics delete orders')).toMatchObject({ code: 0 })
}, 45_000)
