import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { stopNodes } from '@trimaran/local-cluster/processes/processes'
import { readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { readStore } from '@trimaran/storage/quorum-store/recovery-files'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'

vi.setConfig({ testTimeout: 90_000 })

const port = await allocatePorts()

let directory: string

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-up-'))
})
afterEach(async () => {
  if (existsSync(join(directory, 'cluster.json'))) await cluster('down')
  rmSync(directory, { recursive: true, force: true })
})

const clusterWith = (
  environment: NodeJS.ProcessEnv,
  ...args: readonly string[]
): Promise<Outcome> =>
  startTrimaran(['cluster', ...args, '--dir', directory], { environment }).ended

const cluster = (...args: readonly string[]): Promise<Outcome> => clusterWith({}, ...args)

const up = async (...args: readonly string[]): Promise<Outcome> => {
  const outcome = await cluster('up', '-d', '-n', '1', '-p', String(port), ...args)
  expect(outcome).toMatchObject({ code: 0, stderr: '' })
  return outcome
}

const settingOf = (key: string, node = 1): string | undefined =>
  readFileSync(join(directory, `node-${node}/server.properties`), 'utf8')
    .split('\n')
    .find(line => line.startsWith(`${key}=`))
    ?.slice(key.length + 1)

test('--tiered-storage uses a directory that outlives the cluster', async () => {
  const bucket = `${directory}-bucket`
  onTestFinished(() => rmSync(bucket, { recursive: true, force: true }))
  expect((await up('--tiered-storage', bucket)).stdout).toContain(bucket)
  const tiers = () => readdirSync(bucket).filter(name => name !== '.staging')
  await expect.poll(tiers, { timeout: 20_000 }).toHaveLength(1)
  const changed = await cluster('up', '-d', '--tiered-storage', `${bucket}-2`)
  expect(changed.stderr).toContain(`tiered storage is in ${bucket}.`)
  await cluster('down', '--wipe')
  expect(tiers()).toHaveLength(1)
})

test('a restarted cluster keeps its settings until they are changed', async () => {
  await up('-o', 'log.cleaner.backoff.ms=1000', '-o', 'num.io.threads=5')
  await cluster('down')
  const again = await up()
  expect(settingOf('log.cleaner.backoff.ms')).toBe('1000')
  expect(again.stdout).toContain('log.cleaner.backoff.ms=1000')
  await cluster('down')
  // New values replace old ones per key, and a key without a value resets the setting.
  const changed = await up('--json', '-o', 'log.cleaner.backoff.ms=2000', '-o', 'num.io.threads')
  expect(settingOf('log.cleaner.backoff.ms')).toBe('2000')
  expect(settingOf('num.io.threads')).toBeUndefined()
  expect(JSON.parse(changed.stdout)).toMatchObject({
    settings: { 'log.cleaner.backoff.ms': '2000' },
  })
  await cluster('down')
  await up()
  expect(settingOf('log.cleaner.backoff.ms')).toBe('2000')
  expect(settingOf('num.io.threads')).toBeUndefined()
})

test('settings that prevent startup are not saved', async () => {
  await up('-o', 'num.io.threads=5')
  await cluster('down')
  const rejected = await cluster('up', '-d', '-o', 'num.io.threads=none')
  expect(rejected.code).toBe(1)
  expect(rejected.stderr).toContain('num.io.threads')
  await up()
  expect(settingOf('num.io.threads')).toBe('5')
})

test('a setting that was never set cannot be reset', async () => {
  const { code, stderr } = await cluster('up', '-d', '-p', String(port), '-o', 'num.io.threads')
  expect(code).toBe(2)
  expect(stderr).toContain('key=value')
  expect(stderr).toContain('num.io.threads')
})

test('a cluster from an earlier version, with no saved settings, still starts', async () => {
  await up('-o', 'num.io.threads=5')
  await cluster('down')
  const file = join(directory, 'cluster.json')
  const { clusterId, nodes } = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>
  writeFileSync(file, JSON.stringify({ clusterId, nodes }))
  await up()
  expect(settingOf('num.io.threads')).toBeUndefined()
})

test('a node that is added has the settings of the cluster, and keeps its own', async () => {
  await up('-o', 'num.io.threads=5', '-o', 'log.cleaner.backoff.ms=1000')
  expect(await cluster('add', '-o', 'num.io.threads=6')).toMatchObject({ code: 0 })
  await cluster('down')
  await up()
  expect(settingOf('num.io.threads', 2)).toBe('6')
  expect(settingOf('num.io.threads', 1)).toBe('5')
  expect(settingOf('log.cleaner.backoff.ms', 2)).toBe('1000')
})

test('Kafka variables in the shell are not passed to nodes, and a notice is printed', async () => {
  const environment = {
    KAFKA_NODE_ID: '7',
    KAFKA_CFG_LOG_DIRS: directory,
    KAFKA_HOME: '/opt/kafka',
  }
  const args = ['up', '-d', '-n', '1', '-p', String(port), '--json']
  const { code, stderr } = await clusterWith(environment, ...args)
  expect(code).toBe(0)
  expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining('KAFKA_NODE_ID')])
  expect(stderr).toContain('KAFKA_CFG_LOG_DIRS')
  expect(stderr).not.toContain('KAFKA_HOME')
  const response = await fetch(`http://127.0.0.1:${port + 2000}/status`)
  expect(await response.json()).toMatchObject({ nodeId: 1 })
})

test('an existing cluster keeps its size and ports, with a warning', async () => {
  await up()
  const { stderr } = await cluster('up', '-d', '-n', '2', '-p', String(port + 10))
  expect(stderr).toMatch(
    new RegExp(`--nodes has no effect.* 1 node starting at port ${port}.*\n.*--port has no effect`),
  )
})

test('`cluster down` leaves a grown cluster with at least two in-sync replicas', async () => {
  const trimaran = async (words: string) => {
    const outcome = await startTrimaran([...words.split(' '), '--dir', directory]).ended
    expect(outcome).toMatchObject({ code: 0 })
  }
  await up()
  for (const id of [2, 3]) {
    await trimaran('cluster add')
    await trimaran(`quorum add --id ${id}`)
  }
  await trimaran('topics create orders --replica-assignment 1:2:3,2:3:1,3:1:2')
  await trimaran('cluster down')
  for (const id of [1, 2, 3]) {
    const { durable } = await readStore(join(directory, `node-${id}/data/quorum`))
    const { partitions } = readSurvivingMetadata(durable).image.topicsByName.get('orders')
    for (const { isr } of partitions) expect(isr.length).toBeGreaterThanOrEqual(2)
  }
}, 120_000)

test('`cluster down` suspends fast fencing on nodes that it has not signaled yet', async () => {
  await up()
  expect(await cluster('add')).toMatchObject({ code: 0 })
  // This is the state that an interrupted `cluster down` leaves.
  const markers = [1, 2].map(id => join(directory, `node-${id}/.cluster-stopping`))
  for (const marker of markers) writeFileSync(marker, '')
  await stopNodes(directory, [2])
  const log = () => readFileSync(join(directory, 'node-1/node.log'), 'utf8')
  await expect.poll(log, { timeout: 20_000 }).toContain('peer is gone')
  expect(await cluster('up', '-d')).toMatchObject({ code: 0 })
  expect(log()).not.toContain('"why":"peerGone"')
  expect(markers.filter(marker => existsSync(marker))).toEqual([])

  // A marker that nothing has cleared expires.
  for (const marker of markers) writeFileSync(marker, '')
  utimesSync(markers[0], new Date(), new Date(Date.now() - 75_000))
  await stopNodes(directory, [2])
  await expect.poll(log, { timeout: 20_000 }).toContain('"why":"peerGone"')
}, 120_000)
