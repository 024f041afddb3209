import { once } from 'node:events'
import { createServer } from 'node:net'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { ClusterClient, parseBootstrap, TransactionalProducer } from '@trimaran/client'
import { alterMirrors, describeMirrors } from '@trimaran/mirror/target-state'
import { closedPort, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test, vi } from 'vitest'
import { writeObservations } from '../../mirror/src/standby/observations.ts'
import { awaitOutage } from '../src/commands/mirror/source-watch.ts'

vi.setConfig({ testTimeout: 30_000 })

const [from, to] = await Promise.all([sharedCluster(1), sharedCluster(1)])
const source = `--source ${from.cluster.bootstrapServers}`

async function produce({ cluster }, topic: string, value: string) {
  const line = `produce ${topic} --partition 0 -b ${cluster.bootstrapServers}`
  expect((await command(line, `${value}\n`)).code).toBe(0)
}

/** Mirrors a topic with one record in the first of its two partitions. */
async function mirrored(name: string, target = to) {
  await from.cluster.createTopic({ name, partitions: 2 })
  await produce(from, name, 'a')
  const mirror = (line: string) =>
    command(`mirror ${line} -t ${name}* -b ${target.cluster.bootstrapServers}`)
  expect((await mirror(`run --until-caught-up ${source}`)).code).toBe(0)
  const current = async () => (await describeMirrors(target.client, [name]))[0]
  return {
    mirror,
    async json(line: string) {
      const { code, stdout } = await mirror(`${line} --json`)
      return { code, ...JSON.parse(stdout) }
    },
    change: async change => alterMirrors(target.client, [{ ...(await current()), ...change }]),
    async observe(partition: number, observation) {
      const route = { partition, mirror: await current() }
      await writeObservations(target.client, [{ route, observation }])
    },
  }
}

const minutesAgo = (count: number): number => Date.now() - count * 60_000
const about = (minutes: number) => expect.closeTo(minutes * 60_000, -5)

test('without the source, it shows the last known lag and the ages', async () => {
  const { mirror, json, observe } = await mirrored('lagging')
  const times = { observedAtMs: minutesAgo(180), groupOffsetsAtMs: minutesAgo(300) }
  await observe(0, { sourceEndOffset: 8, copiedOffset: 0, ...times })
  await observe(1, {})
  const { topics, inventory, ...recorded } = await json('status')
  expect(recorded).toEqual({ code: 0, isSourceChecked: false, differences: [] })
  expect(inventory).toContainEqual(
    expect.objectContaining({ kind: 'topic', count: 1, differenceCount: 0 }),
  )
  const ages = { lagAgeMs: about(180), groupOffsetsAgeMs: about(300) }
  const running = { missedOffsets: 0, stop: null }
  expect(topics[0].partitions).toEqual([
    { partition: 0, copiedOffset: 1, sourceEndOffset: 8, lag: 7, ...ages, ...running },
    { partition: 1, copiedOffset: 0, ...running },
  ])
  expect((await mirror('status')).stdout).toMatch(
    /lagging +mirroring +unknown .*lagging-0 +7 +3 h +5 h\nlagging-1( +unknown){3}\n.*not checked/s,
  )

  await observe(1, { groupOffsetsAtMs: minutesAgo(1) })
  const live = await json(`status ${source}`)
  expect(live).toMatchObject({ code: 0, isSourceChecked: true, lag: 0, remainingMs: 0 })
  expect(live.topics[0].partitions[0]).toMatchObject({ lag: 0, groupOffsetsAgeMs: about(300) })
  expect((await mirror(`status ${source}`)).stdout).toMatch(/mirroring +0 +0 of 2 +5 h\n/)
})

test('a recorded stop causes exit code 1, and an unreachable source 3', async () => {
  const { mirror, json, observe } = await mirrored('stopped')
  await observe(1, { stop: 'truncated' })
  const stdout = expect.stringContaining('error: stopped-1 had stopped copying (truncated)')
  expect(await mirror('status')).toMatchObject({ code: 1, stdout })
  const line = `status --source 127.0.0.1:${await closedPort()}`
  const stderr = expect.stringContaining('Cannot connect to the source')
  expect(await mirror(line)).toMatchObject({ code: 3, stdout, stderr })
  expect(await json(line)).toMatchObject({
    code: 3,
    isSourceChecked: false,
    topics: [{ state: 'mirroring', partitions: [{ lag: 0 }, { stop: { kind: 'truncated' } }] }],
  })
})

test('an offline partition of the target does not hide the recorded lag', async () => {
  const cluster = await startCluster({ nodes: 3 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close().then(() => cluster.stop()))
  await cluster.createTopic({ name: 'offline', partitions: 2, replicationFactor: 1 })
  const { json } = await mirrored('offline', { cluster, client })
  await cluster.kill((await client.topic('offline')).partitions[1].leaderId)
  await expect
    .poll(async () => (await client.topic('offline')).partitions[1].leaderId, { timeout: 20_000 })
    .toBe(-1)
  const problem = expect.stringContaining('no leader on the target')
  expect(await json('status')).toMatchObject({
    code: 1,
    topics: [{ partitions: [{ lag: 0 }, { lag: 0, problem }] }],
  })
})

test("it reports the plan's findings, which do not affect the exit code", async () => {
  const { mirror, json } = await mirrored('shop')
  await TransactionalProducer.open(from.client, { transactionalId: 'checkout' })
  await alterShareOffsets(from.client, 'workers', [{ topic: 'shop', partition: 0, offset: 0 }])
  const findings = [
    ['error', 'Share group workers is not drained'],
    ['warning', 'the transactional IDs checkout.'],
    ['info', 'Producers have recently written'],
  ]
  const { code, issues } = await json(`status ${source}`)
  const { stdout } = await mirror(`status ${source}`)
  expect(code).toBe(0)
  for (const [level, text] of findings) {
    const message = expect.stringContaining(text)
    expect(issues).toContainEqual(expect.objectContaining({ level, message }))
    expect(stdout).toContain(text)
  }
  expect(stdout).not.toContain('error:')
})

test('a selected topic that has no mirror is an error, even if no copier has seen it', async () => {
  const { json } = await mirrored('store')
  await from.cluster.createTopic({ name: 'store.new', partitions: 1 })
  expect(await json(`status ${source}`)).toMatchObject({
    code: 1,
    differences: [{ kind: 'topic', name: 'store.new' }],
  })
})

test('after a failover, it detects a source that has returned with other records', async () => {
  const { mirror, json } = await mirrored('lost')
  expect((await mirror('promote --source-lost --yes')).code).toBe(0)
  await produce(to, 'lost', 'new')
  expect((await mirror('status')).stdout).toContain('lost: promoted with --source-lost')
  expect((await mirror(`status ${source}`)).code).toBe(0)
  await produce(from, 'lost', 'other')
  expect(await mirror(`status ${source}`)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/error: lost-0 has diverged.*from offset 1 on/),
  })
  expect((await json(`status ${source}`)).topics[0].partitions).toMatchObject([
    { divergence: { kind: 'uncopied', offset: 1 } },
    { divergence: null },
  ])
})

test('after a failover, it names the topics that were never copied', async () => {
  const { mirror, json } = await mirrored('partial')
  await from.cluster.createTopic({ name: 'partial-new', partitions: 1 })
  await produce(from, 'partial-new', 'a')
  expect((await mirror('promote --source-lost --yes')).code).toBe(0)
  expect(await mirror(`status ${source}`)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/error: .*not mirrored.*partial-new/),
  })
  // An application can create the topic on the standby, which does not restore its records.
  await to.cluster.createTopic({ name: 'partial-new', partitions: 1 })
  await produce(to, 'partial-new', 'b')
  expect(await json(`status ${source}`)).toMatchObject({ code: 1, uncopiedTopics: ['partial-new'] })
  const { stderr } = await mirror('promote --source-lost --cancel')
  expect(stderr).toContain('promoted with --source-lost, which cannot be undone')
})

test('it names an unfinished command and the lock of back', async () => {
  const { mirror, change } = await mirrored('moving')
  await change({ details: '{"step":"failing-over"}' })
  expect((await mirror('status')).stdout).toContain('promote --source-lost has not finished')
  await change({ state: 'promoted', details: '{"offsetsLock":0}' })
  expect((await mirror('status')).stdout).toMatch(/moving +promoted.*--break-lock/s)
})

/** Returns the address of a server that accepts connections and never responds. */
async function unresponsiveServer(): Promise<string> {
  const server = createServer(socket => socket.resume()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return `127.0.0.1:${server.address().port}`
}

function watch(bootstrapServers: string, signal: AbortSignal) {
  const timeoutMs = 400
  const client = new ClusterClient({ bootstrapServers, queryTimeoutMs: timeoutMs })
  onTestFinished(() => client.close())
  return awaitOutage(client, { addresses: parseBootstrap(bootstrapServers), timeoutMs, signal })
}

test('the source is unreachable only once none of its addresses responds', async () => {
  const unresponsive = await unresponsiveServer()
  const cluster = await startCluster({ nodes: 1 })
  onTestFinished(() => cluster.stop())
  const both = `${unresponsive},${cluster.bootstrapServers}`
  const { signal } = new AbortController()
  const outage = watch(both, signal)
  const [healthy, hung] = await Promise.allSettled([
    watch(both, AbortSignal.timeout(1000)),
    watch(unresponsive, signal),
  ])
  expect(healthy).toMatchObject({ reason: { name: 'AbortError' } })
  expect(hung).toMatchObject({ value: expect.stringContaining(unresponsive) })
  await cluster.stop()
  expect(await outage).toContain('No broker can be reached')
})
