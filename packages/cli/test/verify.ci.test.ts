import { globSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { batchSizeBytes, crc32c } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { leaderClient, start } from '@trimaran/test-support/testkit/clusters'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const scratch = scratchDirectory()
const polling = { timeout: 30_000, interval: 200 }

async function filledCluster(name: string, config = {}) {
  const directory = join(scratch, name)
  const cluster = await start({
    inMemory: false,
    directory,
    config: { 'log.segment.bytes': 1048576, ...config },
  })
  await cluster.createTopic({ name: 'orders', partitions: 2, replicationFactor: 3 })
  const client = leaderClient(cluster, 'orders', 0)
  for (let count = 0; count < 25; count++) await client.produce('orders', 0, 'x'.repeat(60_000))
  const follower = cluster.leaderOf('orders', 0) === 3 ? 2 : 3
  const pathOf = (kind: string, node = follower) =>
    join(directory, `node-${node}`, 'orders-0', `${'0'.repeat(20)}.${kind}`)
  const flip = (kind: string, position: number, node = follower): void => {
    const bytes = readFileSync(pathOf(kind, node))
    bytes[position]! ^= 1
    writeFileSync(pathOf(kind, node), bytes, { flag: 'r+' })
  }
  const run = (line: string) => command(`${line} -b ${cluster.bootstrapServers}`)
  return { cluster, follower, pathOf, flip, run }
}

test('verify finds corruption on a follower, and succeeds once it is repaired', async () => {
  const { follower, flip, run } = await filledCluster('corrupt')
  flip('index', 6)
  const repaired = await run('verify orders')
  expect(repaired.stdout).toContain('.index was corrupt or missing, and has been repaired')
  expect(repaired.code).toBe(4)
  expect((await run('why')).stdout).toContain('Last full scrub: none yet')
  expect(await run('verify')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('No corruption'),
  })
  expect((await run('why')).stdout).toMatch(/Last full scrub: \d+ s ago on nodes 1, 2 and 3\./)

  flip('log', 200_000)
  const found = await run('verify --json')
  expect(found.code).toBe(4)
  expect(
    JSON.parse(found.stdout).partitions[0].replicas.filter(each => each.badRanges.length > 0),
  ).toMatchObject([{ nodeId: follower, badRanges: [{ fromOffset: 3, toOffset: 4 }] }])
  await expect.poll(async () => (await run('verify')).code, polling).toBe(0)
})

test('verify finds a different record with a valid checksum, and its advice fixes it', async () => {
  const { cluster, follower, pathOf, flip, run } = await filledCluster('mismatch')
  flip('log', 1000)
  const bytes = readFileSync(pathOf('log'))
  bytes.writeUInt32BE(crc32c(bytes, 21, batchSizeBytes(bytes, 0)), 17)
  writeFileSync(pathOf('log'), bytes, { flag: 'r+' })
  const { code, stdout } = await run('verify')
  expect(stdout).toMatch(new RegExp(`different records at offset 0 .* versus node ${follower}`))
  expect(code).toBe(4)
  await cluster.stop(follower)
  renameSync(dirname(pathOf('log')), join(scratch, 'moved'))
  await cluster.restart(follower)
  await expect.poll(async () => (await run('verify')).code, polling).toBe(0)
})

test('an unclean election previews the loss of records that are corrupt on all replicas', async () => {
  const { flip, run } = await filledCluster('everywhere')
  for (const node of [1, 2, 3]) flip('log', 200_000, node)
  expect((await run('verify')).code).toBe(4)
  await expect
    .poll(() => run('elect --type unclean --yes'), polling)
    .toMatchObject({
      stdout: 'Elected a leader for orders-0.\n',
      stderr: expect.stringMatching(
        /^orders-0 has corrupt records.*\n.*lose the corrupt ones\.\n$/,
      ),
    })
  await expect.poll(async () => (await run('verify')).code, polling).toBe(0)
})

test('verify fails for an unknown topic and for a node that is down', async () => {
  const { cluster, follower, run } = await filledCluster('down')
  expect(await run('verify order')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not exist'),
  })
  await cluster.kill(follower)
  const { code, stdout } = await run('verify')
  expect(stdout).toContain(`Not verified on node ${follower}: orders-0, orders-1 (the node did not`)
  expect(code).toBe(1)
})

test('verify needs ALTER on the cluster, and does not vouch for hidden topics', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  }
  const { run } = await filledCluster('acls', config)
  const restrict = (resource: string) => run(`acls allow admin all ${resource}`)
  await run('topics create secret')
  expect(await restrict('--topic secret')).toMatchObject({ code: 0 })
  const hidden = await run('verify')
  expect(hidden).toMatchObject({ code: 1, stdout: expect.stringContaining('may not describe') })
  expect(hidden.stdout).not.toContain('secret')
  expect((await run('verify secret')).code).toBe(1)
  expect((await run('verify orders')).code).toBe(0)
  await restrict('--cluster')
  expect(await run('verify orders')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('ALTER'),
  })
})

test('the scrubber repairs a replica that no consumer reads', async () => {
  const config = { 'log.scrub.initial.delay.ms': 0, 'log.scrub.interval.ms': 500 }
  const { pathOf, flip, run } = await filledCluster('background', config)
  const intact = readFileSync(pathOf('log')).subarray(0, 300_000)
  flip('log', 200_000)
  await expect
    .poll(() => intact.equals(readFileSync(pathOf('log')).subarray(0, 300_000)), polling)
    .toBe(true)
  const { scrub } = JSON.parse((await run('why --json')).stdout)
  expect(scrub.map(each => each.isEnabled && each.lastPassAgeMs >= 0)).toEqual([true, true, true])
})

test('verify checks the bucket, and why reports what no disk has', async () => {
  const directory = join(scratch, 'bucket')
  mkdirSync(directory)
  const config = {
    'remote.log.recovery.point.ms': 1000,
    'remote.log.manager.task.interval.ms': 200,
  }
  const cluster = await start({ nodes: 1, tieredStorage: { directory }, config })
  const configs = { 'remote.storage.enable': 'true', 'local.retention.bytes': '0' }
  await cluster.createTopic({ name: 'orders', partitions: 1, configs })
  await leaderClient(cluster, 'orders', 0).produce('orders', 0, 'x')
  const run = (line: string) => command(`${line} -b ${cluster.bootstrapServers}`)
  const output = async (line: string) => (await run(line)).stdout
  await expect
    .poll(() => output('tier status orders --json'), polling)
    .toMatch(/localStartOffset": ?1/)
  expect(JSON.parse(await output('verify --json'))).toMatchObject({
    status: 'ok',
    partitions: [{ bucket: { checkedBytes: 69 } }],
    metadataBackup: { unchecked: null },
  })
  for (const path of globSync(join(directory, '*/topics/**/*.chunk'))) rmSync(path)
  expect(await run('verify')).toMatchObject({
    code: 4,
    stdout: expect.stringContaining('orders-0 in the bucket: offsets 0 to 0 cannot be read'),
  })
  expect(await output('tier status')).toContain('lacks intact objects for offsets 0 to 0')
  expect(await output('why')).toContain('Integrity checks of tiered storage fail')
  expect(await output('tier status')).not.toContain('Not covered')
  await run('configs alter topic orders --set remote.copy.lag.ms=1000')
  expect(await output('tier status')).toMatch(/^Not covered +orders /m)
})

test('tier status does not claim that hidden topics are not tiered', async () => {
  const directory = join(scratch, 'hidden-bucket')
  mkdirSync(directory)
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  }
  const cluster = await start({ nodes: 1, tieredStorage: { directory }, config })
  const configs = { 'remote.storage.enable': 'true' }
  await cluster.createTopic({ name: 'secret', partitions: 1, configs })
  const run = (line: string) => command(`${line} -b ${cluster.bootstrapServers}`)
  await run('acls allow admin all --topic secret')
  await expect
    .poll(async () => (await run('tier status')).stdout, polling)
    .toContain('No topic that you are authorized to describe is tiered')
})
