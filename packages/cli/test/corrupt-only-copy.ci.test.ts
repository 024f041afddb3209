import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { waitUntilServing } from '../src/commands/wait-until-serving.ts'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { trimaran } from '@trimaran/test-support/cli/local-cli'
import { leaderClient, produceSomewhere } from '@trimaran/test-support/testkit/clusters'

const directory = scratchDirectory()
const segment = (baseOffset: number): string =>
  join(directory, 'node-1', 'orders-0', `${String(baseOffset).padStart(20, '0')}.log`)

test('an unclean election reports what the only replica keeps and loses, and returns once it serves', async () => {
  const config = { 'log.segment.bytes': '1048576' }
  await using cluster = await startCluster({ nodes: 1, inMemory: false, directory, config })
  const run = (...args: string[]) => trimaran(...args, '-b', cluster.bootstrapServers)
  const read = (offset: number) => leaderClient(cluster, 'orders', 0).consume('orders', 0, offset)
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 1 })
  // Each segment has two records.
  for (let at = 0; at < 8; at++)
    await produceSomewhere(cluster, 'orders', 0, String(at).repeat(400_000))
  await cluster.stop(1)
  truncateSync(segment(2), 0)
  await cluster.restart(1)

  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const elected = { topic: 'orders', partition: 0, errorCode: errorCodes.NONE, errorMessage: null }
  expect(await waitUntilServing(client, [elected], 0)).toMatchObject([
    { errorCode: errorCodes.LEADER_NOT_AVAILABLE },
  ])
  await client.close()
  expect(await run('elect', '--type', 'unclean')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/No leader was elected.*add --yes/),
  })
  expect(await run('elect', '--type', 'unclean', '--yes')).toEqual({
    code: 0,
    stderr:
      'orders-0 has no leader. Node 1 has lost at least 2 offsets to missing or corrupt files.\n' +
      '  This will elect node 1 with its intact records and lose the missing records.\n',
    stdout: 'Elected a leader for orders-0.\n',
  })
  expect((await read(2)).values[0]?.[0]).toBe('4')

  writeFileSync(segment(0), readFileSync(segment(0)).fill(0, 4096, 8192), { flag: 'r+' })
  expect((await read(0)).errorCode).toBe(errorCodes.CORRUPT_MESSAGE)
  expect(await run('consume', 'orders', '--from-beginning', '--exit-at-end')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('orders-0 has corrupt records at offset 0'),
  })
  expect((await run('topics', 'describe', 'orders')).stdout).toContain(
    'orders-0 has corrupt records on node 1',
  )
  expect(await run('elect', '--type', 'unclean', '--topic', 'orders', '--yes')).toMatchObject({
    code: 0,
  })
  expect((await read(0)).values[0]?.[0]).toBe('1')
  expect(await produceSomewhere(cluster, 'orders', 0, 'new')).toBe(8)
})
