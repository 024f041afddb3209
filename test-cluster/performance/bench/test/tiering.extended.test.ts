import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runOk } from '../../../support/run.ts'
import { hasS3Server } from '../../../support/s3-server.ts'
import { startDelayProxy } from '../tiering/delay-proxy.ts'
import { evaluate, runTiering } from '../tiering/main.ts'

test.each([
  [[100, 3, 1], ['≤', 1.5, 1.2], true],
  [[4, 1, 4], ['≤', 1.5, 1.2], false],
  [[2], ['≥', 0.6, 0.9], true],
  [[1], ['≥', 0.6, 0.9], false],
  [[], ['≥', 0.6, 0.9], false],
])('the median of %j over a baseline of 2 meets %j: %s', (subject, target, isMet) => {
  const result = evaluate({ title: 'title', unit: 'ms', subject, baseline: [2], target })
  expect([result.isMet, result.row.includes('missed')]).toEqual([isMet, !isMet])
})

test.each(['--only', '--server', '--release'])('an unknown %s value is rejected', async flag => {
  await expect(runTiering([flag, 'unknown'])).rejects.toThrow(flag)
})

test('the proxy delays every request', async () => {
  const server = createServer((_, response) => response.end('body')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close())
  const proxy = await startDelayProxy(`http://127.0.0.1:${server.address().port}`, 50)
  onTestFinished(proxy.close)
  for (let request = 0; request < 4; request++) {
    const startMs = performance.now()
    expect(await (await fetch(proxy.endpoint)).text()).toBe('body')
    expect(performance.now() - startMs).toBeGreaterThan(45)
  }
})

test.skipIf(!hasS3Server)('a smoke run reports every ratio', { timeout: 900_000 }, async () => {
  const main = join(import.meta.dirname, '../main.ts')
  const args = [main, '--tiering', '--smoke', '--only', 'cpu,read,join,segments,uplink,cost']
  const { stdout } = await runOk(process.execPath, args, { env: process.env, timeoutMs: 890_000 })
  expect(stdout.match(/\| \d+\.\d\d \|/g)).toHaveLength(9)
})
