/** The support matrix of docs/reference/runtimes.md, tested with the built package. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { testedNodeMajors } from '@trimaran/common/private-apis'
import { apis, errorCodes, validateProduceBatch } from '@trimaran/protocol'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { bitFlipCorpus, frameCorpus } from '@trimaran/test-support/protocol/frame-corpus'
import { allocatePorts } from '@trimaran/test-support/ports'
import { isolatedEnvironment, run, Running, runOk } from '../../support/run.ts'
import {
  createProject,
  installConfluent,
  installPackage,
  installTimeoutMs as timeout,
  installTool,
  root,
} from './tools.ts'

const nodeVersions = ['26.0.0', process.versions.node]
const noPrivateApis = { TRIMARAN_DISABLE_PRIVATE_APIS: 'all' }
const project = createProject()
const yarnProject = createProject()
let tarball: string

beforeAll(async () => {
  tarball = await installPackage(project)
}, timeout)
afterAll(() => {
  for (const directory of [project, yarnProject]) rmSync(directory, { recursive: true })
}, timeout)

/** Returns the command of a runtime, and its arguments for a script and for the command line. */
async function runtimeOf(spec: string, script: string[] = [], env = {}) {
  const command = join(await installTool(spec), '.bin', spec.split('@')[0])
  const cli = [...script, 'node_modules/trimaran/generated/bin/trimaran']
  return { command, script, cli, options: { cwd: project, env: isolatedEnvironment(env) } }
}

async function yarn() {
  const command = join(await installTool('@yarnpkg/cli-dist@4.19.0'), '.bin/yarn')
  const env = isolatedEnvironment({
    YARN_ENABLE_TELEMETRY: '0',
    YARN_ENABLE_IMMUTABLE_INSTALLS: '0',
    YARN_ENABLE_GLOBAL_CACHE: '0',
    YARN_ENABLE_MIRROR: '0',
    YARN_NPM_REGISTRY_SERVER: (await runOk('npm', ['config', 'get', 'registry'])).stdout.trim(),
  })
  const options = { cwd: yarnProject, env }
  writeFileSync(join(yarnProject, 'yarn.lock'), '')
  await runOk(command, ['add', `trimaran@file:${tarball}`], { ...options, timeoutMs: timeout })
  return { command, script: ['node'], cli: ['trimaran'], options }
}

const runtimes = [
  ...nodeVersions.flatMap(version => [
    { name: `Node ${version}`, install: () => runtimeOf(`node@${version}`) },
    {
      name: `Node ${version} without private APIs`,
      install: () => runtimeOf(`node@${version}`, [], noPrivateApis),
    },
  ]),
  { name: "Yarn Plug'n'Play", install: yarn },
  { name: 'Bun', install: () => runtimeOf('bun@1.5.0', [], { DO_NOT_TRACK: '1' }) },
  {
    name: 'Deno',
    install: () => runtimeOf('deno@2.9.6', ['run', '-A'], { DENO_NO_UPDATE_CHECK: '1' }),
  },
]

const rules = {
  apiVersion: 9,
  maxMessageBytes: 1_048_588,
  compactedTopic: false,
  timestampBeforeMaxMs: Infinity,
  timestampAfterMaxMs: Infinity,
  nowMs: 0,
  timestampType: 'createTime',
} as const
const samples = [...frameCorpus(), ...bitFlipCorpus()].map(({ name, batch }) => {
  const result = validateProduceBatch(Buffer.from(batch), rules)
  return { name, batch, expected: result.ok ? errorCodes.NONE : result.errorCode }
})

/** Returns the samples for which the broker's result differs from that of this process. */
async function validationDifferences(client: ClusterClient): Promise<string[]> {
  const { partitions } = await client.topic('frames', true)
  const broker = await client.broker(partitions[0].leaderId)
  const produce = async (records: Buffer) => {
    const topicData = [{ name: 'frames', partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: 1, timeoutMs: 30_000, topicData }
    const { responses } = await broker.requestVersion(apis.produce, 9, request, timeout)
    return responses[0].partitionResponses[0].errorCode
  }
  await expect.poll(() => produce(samples[0].batch), { timeout: 30_000 }).toBe(errorCodes.NONE)
  const codes = await Promise.all(samples.map(({ batch }) => produce(batch)))
  return samples.flatMap(({ name, expected }, at) =>
    codes[at] === expected ? [] : [`${name}: error ${codes[at]} instead of ${expected}`],
  )
}

test('private APIs are enabled on exactly the Node versions that are tested here', () => {
  expect([...new Set(nodeVersions.map(version => Number.parseInt(version, 10)))]).toEqual(
    testedNodeMajors,
  )
})

describe.each(runtimes)('$name', { timeout }, ({ install }) => {
  let runtime: Awaited<ReturnType<typeof install>>
  let port: number
  beforeAll(async () => {
    port = await allocatePorts()
    runtime = await install()
  }, timeout)

  test.each(['library.mjs', 'secured.mjs'])('startCluster works: %s', async file => {
    const { command, script, options } = runtime
    expect((await runOk(command, [...script, file], options)).stdout).toBe('ok\n')
  })

  test('start serves clients, validates batches the same way, and stops on SIGTERM', async () => {
    const { command, cli, options } = runtime
    const settings = [
      `listeners=PLAINTEXT://127.0.0.1:${port + 8}`,
      `node.listener=127.0.0.1:${port + 9}`,
      `log.dirs=${mkdtempSync(join(project, 'data-'))}`,
    ].flatMap(setting => ['-o', setting])
    const node = new Running(command, [...cli, 'start', ...settings], options)
    const client = new ClusterClient({ bootstrapServers: `127.0.0.1:${port + 8}` })
    onTestFinished(() => client.close())
    try {
      await vi.waitFor(() => (node.assertAlive(), client.metadata([])), { timeout: 60_000 })
      expect(await validationDifferences(client)).toEqual([])
    } finally {
      node.child.kill('SIGTERM')
    }
    expect(await node.outcome()).toMatchObject({ code: 0, stderr: '' })
  })

  test('cluster up serves the console and survives the loss of a leader', async () => {
    const { command, cli, options } = runtime
    const trimaran = async (line: string, input = '') =>
      (await runOk(command, [...cli, ...line.split(' ')], { ...options, input })).stdout
    onTestFinished(async () => void (await trimaran('cluster down --wipe')))
    const [consoleUrl] = /http:\/\/[\w.]+:\d+/.exec(
      await trimaran(`cluster up --detach --port ${port}`),
    )
    await trimaran('topics create orders --partitions 1 --replication-factor 3')
    await trimaran('produce orders', 'one\ntwo\n')
    expect(await (await fetch(`${consoleUrl}/api/v1/topics`)).text()).toContain('orders')
    await trimaran('cluster kill --leader-of orders')
    expect(await trimaran('consume orders --from-beginning --exit-at-end')).toBe('one\ntwo\n')
  })
})

test.each(['29', '30'])(
  'Jest %s works with and without its private state',
  { timeout },
  async major => {
    const jest = join(await installTool(`jest@${major}`), '.bin/jest')
    for (const file of ['fixtures.jest.cjs', 'jest.config.cjs']) {
      const text = readFileSync(join(root, 'test-cluster/release/install/project', file), 'utf8')
      // A documented limit: Jest 29 treats objects from outside its sandbox as another type.
      writeFileSync(
        join(project, file),
        major === '29' ? text.replaceAll('toStrictEqual', 'toEqual') : text,
      )
    }
    const report = async (args: string[], env = {}) =>
      (await run(jest, ['--no-color', ...args], { cwd: project, env: isolatedEnvironment(env) }))
        .stderr
    // Two tests of that file fail on purpose.
    expect(await report(['fixtures', '--testTimeout=40000'])).toMatch(
      /● never fires.*● times out.*2 failed, 5 passed/s,
    )
    expect(await report(['fallback'], noPrivateApis)).toContain('1 passed, 1 total')
  },
)

const librdkafka = process.env['TRIMARAN_LIBRDKAFKA']
if (librdkafka === undefined)
  process.stdout.write(
    "skipped: Confluent's client; TRIMARAN_LIBRDKAFKA names librdkafka's prefix\n",
  )

test.skipIf(librdkafka === undefined)(
  'the test kit works with its default timeouts for every documented client',
  { timeout },
  async () => {
    const modules = [await installConfluent(librdkafka), join(root, 'test-cluster/node_modules')]
    const env = isolatedEnvironment({ NODE_PATH: modules.join(delimiter) })
    const { stdout } = await runOk(process.execPath, ['clients.mjs'], {
      cwd: project,
      env,
      timeoutMs: timeout,
    })
    expect(stdout).toMatch(/pass 12\b/)
  },
)
