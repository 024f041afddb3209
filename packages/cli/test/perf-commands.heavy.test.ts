import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'
import { producerProperties } from '@trimaran/perf/producer-properties'
import { sharedCluster, scratchDirectory } from '@trimaran/test-support/cli/fixtures'

const scratch = scratchDirectory()
const { cluster } = await sharedCluster(3)

beforeAll(async () => {
  await cluster.createTopic({ name: 'loaded', partitions: 3 })
})

function trimaran(
  args: readonly string[],
  { interruptMs, bootstrap }: { interruptMs?: number; bootstrap?: string } = {},
): Promise<Outcome> {
  const environment = { TRIMARAN_BOOTSTRAP_SERVER: bootstrap ?? cluster.bootstrapServers }
  const { child, ended } = startTrimaran(args, { environment })
  if (interruptMs !== undefined) setTimeout(() => child.kill('SIGINT'), interruptMs)
  return ended
}

const rate = String.raw`[\d.]+ records/sec \([\d.]+ MB/sec\)`
const latencies = String.raw`[\d.]+ ms avg latency, [\d.]+ ms max latency, [\d.]+ ms 50th, [\d.]+ ms 95th, [\d.]+ ms 99th, [\d.]+ ms 99\.9th\.`

test("perf produce prints a line per second and a summary, in Kafka's format", async () => {
  const args = ['perf', 'produce', 'loaded', '--throughput', '500', '--num-records', '1200']
  const { code, stdout, stderr } = await trimaran([...args, '--record-size', '100'])
  expect([code, stderr]).toEqual([0, ''])
  const lines = stdout.trimEnd().split('\n')
  expect(lines.length).toBeGreaterThanOrEqual(3)
  for (const line of lines.slice(0, -1))
    expect(line).toMatch(
      new RegExp(`^\\d+ records sent, ${rate}, [\\d.]+ ms avg latency, [\\d.]+ ms max latency\\.$`),
    )
  expect(lines.at(-1)).toMatch(new RegExp(`^1200 records sent, ${rate}, ${latencies}$`))
})

test('perf consume reads records alone and as a group', async () => {
  await trimaran(['perf', 'produce', 'loaded', '--num-records', '800', '--record-size', '100'])
  const alone = await trimaran(['perf', 'consume', 'loaded', '--from-beginning'])
  expect([alone.code, alone.stderr]).toEqual([0, ''])
  const read = Number(/^(\d+) records read, .*first record after/m.exec(alone.stdout)?.[1])
  expect(read).toBeGreaterThanOrEqual(800)
  const group = ['--group', 'verbs', '--members', '2', '--from-beginning', '--json']
  const together = await trimaran(['perf', 'consume', 'loaded', ...group])
  expect(JSON.parse(together.stdout)).toMatchObject({ topics: ['loaded'], records: read })
  expect(JSON.parse(together.stdout).groupFormedMs).toBeGreaterThan(0)
})

test('perf e2e reports both latencies', async () => {
  const args = ['perf', 'e2e', 'loaded', '--throughput', '200', '--num-records', '100']
  const text = await trimaran(args)
  expect(text.code).toBe(0)
  expect(text.stdout).toMatch(/^100 records sent and read/m)
  expect(text.stdout).toMatch(new RegExp(`^Acknowledged: ${latencies}$`, 'm'))
  expect(text.stdout).toMatch(new RegExp(`^End to end: ${latencies}$`, 'm'))
  const json = JSON.parse((await trimaran([...args, '--json'])).stdout)
  expect(json.endToEnd.count).toBe(100)
  expect(json.acknowledged.p99Ms).toBeGreaterThan(0)
})

test('--json prints one document, and Ctrl-C stops a load with partial results', async () => {
  const args = ['perf', 'produce', 'loaded', '--duration', '60', '--json']
  const { code, stdout } = await trimaran([...args, '--throughput', '100'], { interruptMs: 3000 })
  expect(code).toBe(0)
  const report = JSON.parse(stdout)
  expect(report).toMatchObject({ topic: 'loaded', aborted: true })
  expect(report.records).toBeGreaterThan(0)
})

test.each<[readonly string[], number, RegExp]>([
  [['produce', 'loaded'], 2, /--num-records or --duration/],
  [['produce', 'missing', '--num-records', '1'], 1, /trimaran topics create missing/],
  [
    ['produce', 'loaded', '--num-records', '1', '--producer-property', 'linger=5'],
    2,
    /no producer property "linger". Did you mean linger.ms\?/,
  ],
  [['produce', 'loaded', '--num-records', '1', '--throughput', 'fast'], 2, /throughput must be/],
  [
    ['produce', 'loaded', '--num-records', '1', '--payload-file', '/none'],
    2,
    /file \/none does not exist/,
  ],
  [['consume', 'loaded'], 2, /--messages, --duration, or --from-beginning/],
  [['consume', 'loaded', '--from-beginning', '--members', '3'], 2, /need a group/],
  [['e2e', 'loaded', '--record-size', '8'], 2, /at least 16/],
  [
    ['produce', 'loaded', '--num-records', '1', '--profile', '/tmp/none', '--dir', '/nonexistent'],
    2,
    /cluster started by `trimaran cluster up`/,
  ],
])('perf %j says what is wrong', async (args, code, text) => {
  const outcome = await trimaran(['perf', ...args])
  expect(outcome.stderr).toMatch(text)
  expect(outcome.code).toBe(code)
})

test("producer properties have Kafka's names", () => {
  expect(
    producerProperties([
      'acks=all',
      'batch.size=65536',
      'linger.ms=5',
      'compression.type=zstd',
      'enable.idempotence=false',
      'max.in.flight.requests.per.connection=1',
      'client.id=a=b',
    ]),
  ).toEqual({
    acks: -1,
    batchBytes: 65_536,
    lingerMs: 5,
    compression: 'zstd',
    idempotence: false,
    maxInFlight: 1,
    clientId: 'a=b',
  })
  expect(() => producerProperties(['acks=2'])).toThrow('acks must be 0 or 1 or all or -1')
  expect(() => producerProperties(['compression.type=brotli'])).toThrow('none or gzip')
  expect(() => producerProperties(['batchsize=1'])).toThrow('Did you mean batch.size?')
  expect(() => producerProperties(['nothing'])).toThrow('key=value')
})

test('--profile leaves CPU profiles of the nodes of a local cluster', async () => {
  const directory = join(scratch, 'local')
  const profiles = join(scratch, 'profiles')
  const port = await allocatePorts()
  const bootstrap = `127.0.0.1:${port}`
  const local = ['--dir', directory]
  const up = ['cluster', 'up', '--nodes', '1', '--detach', '--port', String(port), ...local]
  expect((await trimaran(up)).code).toBe(0)
  try {
    await trimaran(['topics', 'create', 'hot', '--replication-factor', '1'], { bootstrap })
    const load = ['perf', 'produce', 'hot', '--duration', '2', '--json', '--profile', profiles]
    const { code, stderr } = await trimaran([...load, ...local], { bootstrap })
    expect(stderr).toContain('node-1.cpuprofile')
    expect(code).toBe(0)
    const profile = JSON.parse(readFileSync(join(profiles, 'node-1.cpuprofile'), 'utf8'))
    expect(profile.samples.length).toBeGreaterThan(100)
    expect(profile.nodes.map(node => node.callFrame.functionName)).toContain('appendAsLeader')
    const elsewhere = await trimaran([...load, ...local, '-b', cluster.bootstrapServers])
    expect(elsewhere.stderr).toContain('contains a cluster that is not at')
  } finally {
    await trimaran(['cluster', 'down', '--wipe', ...local])
  }
}, 60_000)
