import { parseWmiRows } from '@trimaran/runtime/platform/process-list'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkCommandApplication } from '../src/checker/process/command-rules.ts'
import { buildInvocation, inheritedEnvironment } from '../src/checker/process/invocation.ts'
import { RecentOutput } from '../src/checker/process/recent-output.ts'
import { trackWindowsTree } from '../src/checker/process/windows-members.ts'

test.for([
  [{ command: [] }, 'command must be'],
  [{ command: 'app', args: [] }, "unknown option 'args', use 'command'"],
  [{ command: 'app', env: { BROKERS: ['a'] } }, 'env.BROKERS must be'],
  [{ command: 'app', ready: { port: 80, output: 'up' } }, 'ready must be'],
  [{ command: 'app', ready: { url: 'localhost:80' } }, 'ready must be'],
])('%j is rejected', ([application, message]) => {
  expect(() => checkCommandApplication(application)).toThrow(message)
})

test('the addresses are passed in variables and placeholders', () => {
  const env = { URL: 'kafka://{brokers}', PORT: 80, PYTHONUNBUFFERED: undefined }
  const command = ['app', '-b={brokers}', '${brokers}']
  expect(buildInvocation({ command, env }, ['a:1', 'b:2'])).toMatchObject({
    command: ['app', '-b=a:1,b:2', '${brokers}'],
    env: {
      KAFKA_BROKERS: 'a:1,b:2',
      KAFKA_BOOTSTRAP_SERVERS: 'a:1,b:2',
      URL: 'kafka://a:1,b:2',
      PORT: '80',
      PYTHONUNBUFFERED: undefined,
    },
  })
})

test.for([
  [{ VITEST: 'true', NODE_ENV: 'test', BASE_URL: '/', MODE: 'worker' }, { MODE: 'worker' }],
  [{ JEST_WORKER_ID: '1', NODE_ENV: 'test', TEST: 'true' }, { TEST: 'true' }],
  [{ NODE_TEST_CONTEXT: 'child-v8', NODE_ENV: 'test' }, { NODE_ENV: 'test' }],
  [{ NODE_OPTIONS: '-r ./.pnp.cjs --inspect-brk=9229' }, { NODE_OPTIONS: '-r ./.pnp.cjs' }],
])("only the user's part of %j is inherited", ([env, expected]) => {
  expect(inheritedEnvironment(env)).toEqual(expected)
})

function describeChunks(chunks: readonly string[]): string {
  const output = new RecentOutput()
  for (const chunk of chunks) output.append('stdout', chunk)
  return output.describe()
}

test('output is bounded, has no control characters, and does not depend on its chunks', async () => {
  const special = [
    '\n',
    '\r',
    '\x1b',
    '[31m',
    '\x9b',
    'x'.repeat(30_000),
    'a line of a log\n'.repeat(100),
  ]
  const chunks = fc.array(
    fc.oneof(fc.string({ unit: 'binary-ascii' }), fc.constantFrom(...special)),
  )
  const property = fc.property(chunks, each => {
    const text = describeChunks(each)
    expect(text).toBe(describeChunks([each.join('')]))
    expect(text).not.toMatch(/(?![\n\t])\p{Cc}/u)
    expect(text.length).toBeLessThan(25_000)
  })
  await fc.assert(property, { seed: 1 })
  expect(describeChunks(['\x1b[31mred\x1b[0m\r\n\x1b[2J'])).toBe('Output:\n  | red\n  | \\x1b[2J')
})

test('a verbose restart does not displace the reason for the exit', () => {
  const output = new RecentOutput()
  output.append('stderr', 'CommitFailedException')
  output.noteRestart()
  output.append('stderr', 'a config value\n'.repeat(200))
  expect(output.describe()).toMatch(/CommitFailedException\n.*restarting]\n.*omitted: 170]/)
})

test('a WMI date is read in any time zone', async () => {
  const offsets = fc.integer({ min: -720, max: 840 })
  const property = fc.property(fc.nat({ max: 4e12 }), offsets, (createdAtMs, offset) => {
    const local = new Date(createdAtMs + offset * 60_000).toISOString().replaceAll(/[-:TZ]/g, '')
    const zone = `${offset < 0 ? '-' : '+'}${String(Math.abs(offset)).padStart(3, '0')}`
    expect(parseWmiRows(`4 0 null\r\n8 4 ${local}000${zone}\r\n`)).toEqual([
      { pid: 4, parentPid: 0 },
      { pid: 8, parentPid: 4, createdAtMs },
    ])
  })
  await fc.assert(property, { seed: 1 })
})

test('on Windows, orphans stay members, and a reused PID makes no process a member', async () => {
  const row = (pid, parentPid, createdAtMs) => ({ pid, parentPid, createdAtMs })
  const older = [row(20, 10, 50), row(21, 11, 105)]
  let processes = [...older, row(10, 1, 100), row(11, 10, 110), row(12, 11, 120)]
  const exit = Promise.withResolvers<void>()
  const scan = trackWindowsTree(10, 100, exit.promise, async () => processes)
  const pids = async () => (await scan()).map(({ pid }) => pid)
  expect(await pids()).toEqual([10, 11, 12])
  exit.resolve()
  const later = Date.now() + 60_000
  const newer = [row(10, 1, later), row(11, 10, later), row(22, 11, later)]
  processes = [...older, ...newer, row(12, 11, 120), row(13, 10, 130), row(14, 11, 140)]
  expect(await pids()).toEqual([12, 13, 14])
})
