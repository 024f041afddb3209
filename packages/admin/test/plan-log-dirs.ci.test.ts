/** Earlier releases ignored `log_dirs`, so their plan files must work with any value in it. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KafkaConnection } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { start } from '@trimaran/test-support/testkit/clusters'
import { resolvePlanLogDirs } from '../src/reassignments/log-dir-moves.ts'

const file = join(scratchDirectory(), 'plan.json')
const cli = `reassign --file ${file}`
const script = `script kafka-reassign-partitions.sh --reassignment-json-file ${file}`
const allActions = [cli, script].flatMap(tool =>
  ['execute', 'verify', 'cancel'].map(action => `${tool} --${action}`),
)
const warning = (text: string) => ({ code: 0, stderr: expect.stringContaining(text) })

function writePlan(replicas: number[], logDirs: unknown) {
  const partitions = [{ topic: 'orders', partition: 0, replicas, log_dirs: logDirs }]
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
}

async function setUp(options) {
  const cluster = await start(options)
  const [first] = cluster.brokers
  const run = (line: string) => command(`${line} --bootstrap-server ${first}`)
  await run('script kafka-topics.sh --create --topic orders --replica-assignment 1')
  return { cluster, run }
}

test.each([
  [['/other'], 'its only log directory is'],
  [['/a', 'any'], 'one entry per replica'],
  ['/a', 'must be a list'],
  [[7], 'must be a list'],
  [[''], 'must be a list'],
])('log_dirs of %j is ignored with a warning', async (value, text) => {
  const { run } = await setUp({ nodes: 1 })
  writePlan([1], value)
  for (const line of allActions) expect(await run(line)).toMatchObject(warning(text))
})

test('--log-dirs rejects an unknown directory', async () => {
  const { run } = await setUp({ nodes: 1 })
  expect((await run('reassign orders --partition 0 --replicas 1 --log-dirs /other')).code).toBe(1)
})

test('log_dirs is ignored if DescribeLogDirs is denied', async () => {
  const { run } = await setUp({ nodes: 1 })
  // An ACL would also deny ListPartitionReassignments.
  const request = Reflect.get(KafkaConnection.prototype, 'request')
  const denial = { errorCode: errorCodes.CLUSTER_AUTHORIZATION_FAILED, results: [] }
  const spy = vi.spyOn(KafkaConnection.prototype, 'request')
  spy.mockImplementation(function (this: KafkaConnection, api, ...rest) {
    return api === apis.describeLogDirs ? Promise.resolve(denial) : request.call(this, api, ...rest)
  })
  onTestFinished(() => spy.mockRestore())
  writePlan([1], ['/other'])
  for (const line of [...allActions, 'reassign --list'])
    expect(await run(line)).toMatchObject(warning('cannot be described'))
})

test('log_dirs is ignored on a controller endpoint', async () => {
  const client = { anyBroker: async () => ({ versionOf: () => null }) } as never
  const move = { topic: 'orders', partition: 0, replicas: [1] }
  const warn = vi.fn<(message: string) => void>()
  expect(await resolvePlanLogDirs(client, [{ ...move, logDirs: ['/a'] }], warn)).toEqual([move])
  expect(warn).toHaveBeenCalledOnce()
})

test('a rollback plan can name the only directory of a cordoned broker', async () => {
  const { cluster, run } = await setUp({ nodes: 2 })
  expect((await run('configs alter broker 2 --set cordoned.log.dirs=*')).code).toBe(0)
  writePlan([2], cluster.logDirs.paths(2))
  expect(await run(cli)).toMatchObject({ code: 0, stderr: '' })
})

test.each([1, 2])('a broker is down, with %i directories per broker', async logDirs => {
  const { cluster, run } = await setUp({ nodes: 3, logDirs })
  const config = async () => (await run('configs describe broker 1')).stdout
  await cluster.stop(3)
  for (const tool of [script, cli]) {
    writePlan([1, 3], undefined)
    await run(`${cli} --no-wait --throttle 1000`)
    await expect.poll(config).toContain('throttled.rate')
    writePlan([1, 3], ['any', '/other'])
    expect(await run(`${cli} --no-wait`)).toMatchObject({
      code: logDirs === 1 ? 0 : 1,
      stderr: expect.stringContaining('not available'),
    })
    expect((await run(`${script} --verify`)).code).toBe(logDirs === 1 ? 0 : 1)
    expect(await run(`${tool} --cancel`)).toMatchObject(warning('not available'))
    await expect.poll(config).not.toContain('throttled.rate')
  }
})

test('--verify does not report the directory of an unreachable broker as correct', async () => {
  const { cluster, run } = await setUp({ nodes: 3 })
  writePlan([1, 3], undefined)
  await run(cli)
  await cluster.stop(3)
  writePlan([1, 3], ['any', '/other'])
  expect((await run(`${cli} --verify`)).code).toBe(4)
  expect((await run(`${script} --verify`)).code).toBe(1)
})
