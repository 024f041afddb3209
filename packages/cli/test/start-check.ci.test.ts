import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { NodeProcess } from '@trimaran/test-support/server/node-process'
import { expect, onTestFinished, test } from 'vitest'

const directory = join(scratchDirectory(), 'data')
const check = (settings: Record<string, string>) =>
  command([
    'start',
    '--check',
    ...Object.entries(settings).flatMap(entry => ['-o', entry.join('=')]),
  ])

test('start --check passes while the port is in use, and writes nothing', async () => {
  const running = createServer()
  onTestFinished(() => void running.close())
  await once(running.listen(0, '127.0.0.1'), 'listening')
  const listeners = `PLAINTEXT://127.0.0.1:${running.address().port}`
  const { code, stdout } = await check({ listeners, 'log.dirs': directory })
  expect([code, stdout]).toEqual([0, 'The configuration will start (environment).\n'])
  expect(existsSync(directory)).toBe(false)
})

test.for([
  [
    'open links',
    {
      'controller.quorum.voters': '1@127.0.0.1:1,2@127.0.0.1:2',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    },
  ],
  [
    'an unreadable key set',
    {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': 'file:/missing.json',
      'sasl.oauthbearer.expected.issuer': 'provider',
      'sasl.oauthbearer.expected.audience': 'kafka',
    },
  ],
] as const)(
  'with %s, start --check fails with the error of the node',
  { timeout: 60_000 },
  async ([name, given]) => {
    const settings = {
      listeners: 'SASL_PLAINTEXT://:0,PLAINTEXT://:0',
      'node.listener': ':0',
      'log.dirs': `${directory} ${name}`,
      ...given,
    }
    const { code, stderr } = await check(settings)
    expect(code).toBe(1)
    const { err } = await new NodeProcess(settings).logged('node stops at once')
    expect(stderr).toBe(`error: ${err.message}\n`)
  },
)
