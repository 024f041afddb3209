/** Each bug survives all scenarios that precede the one that is meant to find it. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { describe, test } from 'vitest'
import { keys, orders, sweep } from '@trimaran/test-support/testkit/sweep'

const program = join(import.meta.dirname, 'forwarder-process.ts')
const options = { outageMs: 2000, include: ['worker-crash', 'dependency-hang'] }

const forwarder =
  env =>
  async ({ cluster, run, dependencies }) => {
    const paths = new Set<string>()
    const server = createServer(({ url }, response) => {
      response.setHeader('Connection', 'close').end(paths.has(url.split('?')[0]) ? 'known' : 'new')
      paths.add(url)
    })
    using _ = { [Symbol.dispose]: () => server.close() }
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { address } = await dependencies.proxy(`127.0.0.1:${server.address().port}`)
    await cluster.createTopic({ name: 'orders', records: orders })
    // The `exit` keeps the shell as a wrapper.
    const command = ['sh', '-c', '"$0" "$1"; exit', process.execPath, program]
    await run({ command, env: { API: address, ...env } })
    await cluster.assert.atLeastOnce(() => keys.filter(key => paths.has(`/rows/${key}`)), keys)
  }

describe.concurrent('dependency-outage', { timeout: 400_000 }, () => {
  test('passes a correct application in every scenario', async ({ expect }) => {
    expect(await sweep('dependency-outage', forwarder({}), options)).toMatchObject({
      message: '',
      scenarios: Array(11).fill({ outcome: 'passed' }),
    })
  })

  test.for([
    ['revocation as success', 'rebalance'],
    ['stop as success', 'graceful restart'],
    ['timeout as success', 'stalled request'],
    ['disabled at startup', 'at startup'],
    ['permanent 429', 'error status'],
    ['retry skips the effect', 'intermittent errors'],
    ['mark before effect', 'crash after request 2'],
  ])('finds the bug "%s"', async ([BUG, scenario], { expect }) => {
    const { message } = await sweep('dependency-outage', forwarder({ BUG }), options)
    expect(message).toMatch(new RegExp(`Missing.*Scenario: \\S+ ${scenario}`, 's'))
  })
})

describe.concurrent('dependency-hang', { timeout: 240_000 }, () => {
  test.for([
    [{ BUG: 'no timeout' }, /Missing.*one request hangs/s],
    [{}, /^$/],
  ])('with %j reports %s', async ([env, text], { expect }) => {
    const settings = { ...options, timeoutMs: 20_000 }
    expect((await sweep('dependency-hang', forwarder(env), settings)).message).toMatch(text)
  })
})

describe.concurrent('worker-crash', { timeout: 120_000 }, () => {
  test.for([
    ['failed', { WORKER: true, BUG: 'killed worker as success' }, /Missing/],
    ['passed', { WORKER: true }, /^$/],
    ['untested', {}, /no child process.*remove it from the option include/s],
  ])('is %s with %j', async ([outcome, env, message], { expect }) => {
    expect(await sweep('worker-crash', forwarder(env), options)).toMatchObject({
      outcome,
      message: expect.stringMatching(message),
    })
  })
})
