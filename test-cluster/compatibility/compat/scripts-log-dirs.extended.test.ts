/** Moves between log directories on disk, with Apache's tools and ours. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { apache, hasApacheKafka } from '../../support/apache.ts'

const directory = scratchDirectory()
const cluster = await startCluster({ nodes: 1, logDirs: 2, inMemory: false, directory })
afterAll(() => cluster.stop())
const [a, b] = cluster.logDirs.paths(1)
const withServer = (line: string) =>
  `${line} --bootstrap-server ${cluster.bootstrapServers}`.split(' ')
const ours = async (line: string, input = '') => (await command(withServer(line), input)).stdout
const theirs = async (tool: string, line: string) => (await apache(tool, withServer(line))).stdout
const moves = async () => JSON.parse(await ours('log-dirs --json')).moves
const eventually = { timeout: 60_000 }

const records = `${'x'.repeat(1000)}\n`.repeat(3000)
await cluster.createTopic({ name: 'orders', partitions: 1 })
await ours('produce orders', records)
await ours(`reassign orders --partition 0 --replicas 1 --log-dirs ${a}`)

test.skipIf(!hasApacheKafka)(
  "kafka-reassign-partitions prints what Apache's does",
  async () => {
    const file = join(directory, 'plan.json')
    const partitions = [{ topic: 'orders', partition: 0, replicas: [1], log_dirs: [b] }]
    writeFileSync(file, JSON.stringify({ version: 1, partitions, topics: [{ topic: 'orders' }] }))
    const lines = [
      `--generate --broker-list 1 --topics-to-move-json-file ${file}`,
      ...[
        '--execute --throttle 9 --replica-alter-log-dirs-throttle 1',
        '--verify',
        '--cancel',
        '--verify',
      ].map(action => `${action} --reassignment-json-file ${file}`),
    ]
    const [expected, actual] = [[], []]
    for (const line of lines) expected.push(await theirs('kafka-reassign-partitions', line))
    for (const line of lines) actual.push(await ours(`script kafka-reassign-partitions.sh ${line}`))
    expect(actual).toEqual(expected)
  },
  240_000,
)

async function startSlowDrain() {
  const { child, ended } = startTrimaran(withServer(`rebalance --drain 1:${a} --throttle 1`))
  onTestFinished(() => void child.kill())
  await expect.poll(moves, eventually).toHaveLength(1)
  return { ended }
}

test('a drain fails if another client cancels its move', async () => {
  const { ended } = await startSlowDrain()
  await ours('reassign --cancel')
  expect(await ended).toMatchObject({ code: 1, stderr: expect.stringContaining('not moving to') })
}, 120_000)

test('a drain continues after its node is killed', async () => {
  const { ended } = await startSlowDrain()
  await cluster.kill(1)
  await cluster.restart(1)
  await expect.poll(moves, eventually).toHaveLength(1)
  await ours('reassign --unthrottle')
  expect(await ended).toMatchObject({ code: 0, stdout: expect.stringContaining('is drained') })
  expect(await ours('consume orders --from-beginning --exit-at-end')).toBe(records)
}, 120_000)

test.skipIf(!hasApacheKafka)(
  "kafka-log-dirs prints what Apache's does",
  async () => {
    await cluster.logDirs.fail(1, b)
    // Apache's tool lists directories in hash order.
    const parse = (stdout: string) => new Set(JSON.parse(stdout.split('\n')[2]).brokers[0].logDirs)
    expect(parse(await ours('script kafka-log-dirs.sh --describe'))).toEqual(
      parse(await theirs('kafka-log-dirs', '--describe')),
    )
  },
  120_000,
)
