import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, test, type TestContext, vi } from 'vitest'
import { SpecRun } from '../src/checker/input/spec-run.ts'
import { Caller } from '../src/checker/spec/caller.ts'
import { reservePort } from '../src/checker/spec/free-port.ts'
import { readSpec } from '../src/checker/spec/read-spec.ts'

type Respond = (value: string, attempt: number) => number | 'disconnect'

/** The server starts only after the first call has been refused. */
async function send(
  { onTestFinished, signal }: TestContext,
  respond: Respond,
  {
    target = 'url: "http://127.0.0.1:$PORT"',
    values = ['a', 'b'],
    mayGiveUp = true,
    invalidAfter = '',
  } = {},
) {
  const spec = readSpec(
    'spec.yaml',
    `input: { ${target}, records: ${JSON.stringify(values.map(value => ({ value })))} }\n` +
      'expect: { topic: orders, guarantee: exactly-once }',
  )
  const { port, release } = await reservePort()
  const cluster = { brokers: [], waitMs: 30_000, endWaitsIn: () => {} }
  const received: string[] = []
  const server = createServer(async (request, response) => {
    const value = await text(request)
    received.push(value)
    const attempt = received.filter(each => each === value).length
    if (attempt > 10 || value === '{') cluster.waitMs = 2000
    const status = respond(value, attempt)
    if (status === 'disconnect') response.destroy()
    else response.writeHead(status).end('reason')
  })
  onTestFinished(() => once(server.close(), 'close').then(release))
  const onStep = (step: string) => {
    if (step.startsWith('retrying') && !server.listening) server.listen(port, '127.0.0.1')
  }
  const context = { cluster, variables: { PORT: `${port}` }, signal, onStep }
  const caller = new Caller(context, { mayGiveUp })
  const run = new SpecRun({ caller, spec, cluster, context, timeoutMs: 30_000 })
  vi.spyOn(run, 'note').mockResolvedValue()
  await caller.send(
    spec.inputs[0],
    async (items, deliver) => {
      for (const item of items) await deliver(item)
    },
    async ({ value }) => {
      if (value === invalidAfter) await run.sendInvalid(spec.inputs[0], [{ value: '{' }])
    },
  )
  const { expected, uncertain } = caller.owed(spec.expectations[0])
  const valuesOf = items => items.map(({ value }) => value).join('')
  return { received, expected: valuesOf(expected), uncertain: valuesOf(uncertain) }
}

const failTwice: Respond = (value, attempt) =>
  value === 'b' ? (([503, 'disconnect'] as const)[attempt - 1] ?? 200) : 202

test('each unknown result permits one more copy, and a refused connection none', async context => {
  expect(await send(context, failTwice)).toMatchObject({ expected: 'ab', uncertain: 'bb' })
})

test('a retry permits no duplicate from an idempotent service', async context => {
  const target = 'url: "http://127.0.0.1:$PORT", idempotent: true'
  expect(await send(context, failTwice, { target })).toMatchObject({
    expected: 'ab',
    uncertain: '',
  })
})

test('a rejected record is not owed, and is an error without faults', async context => {
  const respond: Respond = value => (value === 'a' ? 409 : 200)
  expect(await send(context, respond)).toMatchObject({ expected: 'b', uncertain: 'a' })
  await expect(send(context, respond, { mayGiveUp: false })).rejects.toThrow('returned 409 reason')
})

test.for(['bc', 'abc'])(
  'a service that keeps rejecting records does not pass: %s',
  async (values, context) => {
    const sending = send(context, value => (value === 'a' ? 200 : 400), { values: [...values] })
    await expect(sending).rejects.toThrow(`did not acknowledge input record ${values.length} of`)
  },
)

test('a call must be acknowledged after the invalid ones', async context => {
  const sending = send(context, value => (value === 'a' ? 200 : 400), { invalidAfter: 'a' })
  await expect(sending).rejects.toThrow('did not acknowledge input record 2 of 2')
})

test('the caller gives up on one record, but fails if the service never recovers', async context => {
  const sending = send(context, value => (value === 'a' ? 200 : 500), { values: [...'abcd'] })
  await expect(sending).rejects.toThrow('record 3 of 4. Attempt 11')
}, 30_000)

test('a command receives the value on stdin, and exits with 7 if it was undelivered', async context => {
  const script = `fetch('http://127.0.0.1:$PORT', { method: 'POST', body: fs.readFileSync(0) })
    .then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(7))`
  const target = `command: ${JSON.stringify([process.execPath, '-e', script])}`
  const value = `'"; $(exit 1) $PORT {brokers} é\n`
  const respond: Respond = (_, attempt) => (attempt === 1 ? 500 : 200)
  expect(await send(context, respond, { target, values: [value] })).toEqual({
    received: [value, value],
    expected: value,
    uncertain: value,
  })
}, 30_000)

test('concurrent scenarios get different ports', async () => {
  const reserved = await Promise.all(Array.from({ length: 150 }, reservePort))
  for (const each of reserved) each.release()
  expect(new Set(reserved.map(({ port }) => port)).size).toBe(150)
})
