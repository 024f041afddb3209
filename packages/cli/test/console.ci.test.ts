import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { serveConsole } from '@trimaran/console/serve'
import { ensureConsoleKey } from '@trimaran/server/console/key-file'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf, testConsole } from '@trimaran/test-support/console/console-api'
import { isCmakEnvironment } from '../../container/src/image/console-container.ts'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { startTrimaran, trimaran } from '@trimaran/test-support/cli/local-cli'

const { cluster } = await sharedCluster(1)
const scratch = scratchDirectory()
const cmak = {
  ZK_HOSTS: 'zookeeper:2181',
  KAFKA_BROKERS: cluster.bootstrapServers,
  KAFKA_MANAGER_AUTH_ENABLED: 'true',
  KAFKA_MANAGER_USERNAME: 'admin',
  KAFKA_MANAGER_PASSWORD: 'admin',
}

test("with CMAK's variables the console has its login, its health check and its paths", async () => {
  const running = startTrimaran(['console', '--port', '0'], { environment: cmak, cwd: scratch })
  onTestFinished(() => void running.child.kill('SIGKILL'))
  await expect.poll(running.output, { timeout: 30_000 }).toContain('Ctrl-C')
  const [url] = /http:\S+(?=\/\n)/.exec(running.output())
  expect(await (await fetch(`${url}/api/health`)).text()).toBe('healthy')
  const stranger = apiOf(url, null)
  expect((await stranger.request('/api/status/clusters')).status).toBe(401)
  const headers = { authorization: `Basic ${btoa('admin:admin')}` }
  expect((await stranger.send('/api/status/clusters', undefined, { headers })).status).toBe(200)
  const { token } = await stranger.request('login', { user: 'admin', password: 'admin' })
  expect(await apiOf(url, token).request('groups')).toMatchObject({ total: 0 })
  running.child.kill('SIGTERM')
  expect(await running.ended).toMatchObject({ code: 0, stderr: '' })
})

test("a container is the console only if it has CMAK's variables and none of a node", () => {
  expect(isCmakEnvironment(cmak)).toBe(true)
  expect(isCmakEnvironment({ ...cmak, KAFKA_BROKER_ID: '1' })).toBe(false)
  expect(isCmakEnvironment({ KAFKA_BROKERS: 'kafka:9092' })).toBe(false)
})

test('with --config it prints the link of that node, and never the key', async () => {
  const file = join(scratch, 'server.properties')
  writeFileSync(file, `log.dirs=${scratch}\nhttp.listener=0.0.0.0:8080\n`)
  const key = await ensureConsoleKey(scratch)
  const { stdout } = await trimaran('console', '--config', file)
  expect(stdout).toMatch(/^http:\/\/localhost:8080\/#code=\S+\n$/)
  expect(stdout).not.toContain(key)
})

test('a port that is in use gives a clear error', async () => {
  const { bootstrapServers } = cluster
  const { url } = await testConsole({ bootstrapServers })
  const port = Number(new URL(url).port)
  await expect(serveConsole({ bootstrapServers, port })).rejects.toThrow(
    /^The console cannot listen on/,
  )
})

test("a standalone console for a secured cluster uses the user's permissions or requires the console key", async () => {
  await using secured = await startCluster({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT' } })
  const { bootstrapServers } = secured
  const { password } = secured.credentials('bob')
  const { stranger, url, key } = await testConsole({ bootstrapServers, hasSasl: true })
  expect(key).toBeNull()
  expect((await stranger.request('login', { user: 'bob', password: 'wrong' })).status).toBe(401)
  const { token } = await stranger.request('login', { user: 'bob', password })
  expect((await apiOf(url, token).request('users')).missing).toBe('DESCRIBE on the cluster')
  const sasl = { mechanism: 'SCRAM-SHA-512', username: 'bob', password }
  const ofBob = await testConsole({ bootstrapServers, security: { sasl } })
  expect((await ofBob.stranger.request('groups')).status).toBe(401)
  expect(await ofBob.api.request('session')).toMatchObject({ principal: 'User:bob' })
})
