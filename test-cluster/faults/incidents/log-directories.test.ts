import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { anyPorts, NodeProcess, portOf } from '@trimaran/test-support/server/node-process'
import { expectSameVerdict, pollOptions } from './front-ends.ts'

test('every front end blames an unmounted log directory, and the probes pass', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trimaran-log-dirs-'))
  const paths = [join(root, 'disk1'), join(root, 'disk2')]
  const node = new NodeProcess(
    { ...anyPorts, 'http.listener': '127.0.0.1:0', 'log.dirs': paths.join() },
    { KAFKA_CREATE_TOPICS: 'orders:2:1' },
  )
  onTestFinished(async () => {
    node.child.kill('SIGKILL')
    await node.exited
    rmSync(root, { recursive: true })
  })
  await node.logged('initial topic created')
  const bootstrapServers = `127.0.0.1:${portOf(await node.logged('node started'))}`
  const consoleUrl = `http://127.0.0.1:${(await node.logged('http served')).port}`
  const get = async path => (await fetch(`${consoleUrl}${path}`)).text()
  const status = async () => JSON.parse(await get('/status'))
  await expect.poll(async () => (await status()).logDirs[1].replicaCount, pollOptions).toBe(1)

  renameSync(paths[1], join(root, 'unmounted'))
  const words = ['-b', bootstrapServers]
  await expectSameVerdict(
    { words, bootstrapServers, consoleUrl, metrics: () => get('/metrics') },
    {
      rule: 'offline',
      sentence: /^orders-1 has no leader\.$/,
      cause: /disk2 of node \d is offline\.$/,
    },
  )
  const { nodeId, logDirs } = await status()
  const setting = `replaced.log.dir.ids=${logDirs[1].id}`
  expect((await command(['why', ...words])).stdout).toContain(setting)
  const { stdout, stderr } = await command(['topics', 'describe', 'orders', ...words])
  expect(stdout + stderr).toMatch(/Its\s+log\s+directory/)
  expect(await get('/healthz?verbose')).toContain(setting)
  for (const probe of ['/healthz', '/livez', '/readyz']) expect(await get(probe)).toBe('ok\n')
  await expect
    .poll(async () => JSON.parse(await get(`/api/v1/node?node=${nodeId}`)), pollOptions)
    .toMatchObject({
      state: { health: 'logDirOffline' },
      facts: { logDirs: [{ state: 'online' }, { state: 'offline' }] },
    })
}, 120_000)
