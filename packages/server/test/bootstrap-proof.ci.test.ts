import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test } from 'vitest'
import { systemRandom } from '@trimaran/runtime/random'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { anyPorts, killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { loadConfig } from '../../config/src/server-config.ts'
import { formatOrVerifyDirectory } from '../../config/src/directories/data-directory.ts'
import { probeOwnAddress, waitForBootstrapProof } from '../src/process/bootstrap-proof.ts'

const host = '127.0.0.1'
const scratch = scratchDirectory()
afterEach(killNodes)

async function serve(respond: (socket: Socket) => void) {
  const server = createServer(socket => respond(socket.on('error', () => {}))).listen(0, host)
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return { host, port: (server.address() as AddressInfo).port }
}

test('an address is proven only if every connection to it reaches this process', async () => {
  const own = { host, port: await allocatePorts() }
  const forward = (socket: Socket) =>
    connect(own)
      .on('error', () => {})
      .pipe(socket)
  expect(await probeOwnAddress(own, own)).toBeNull()
  expect(await probeOwnAddress(await serve(forward), own)).toBeNull()

  let count = 0
  const balancer = await serve(socket => (count++ % 4 === 3 ? socket.end() : forward(socket)))
  expect(await probeOwnAddress(balancer, own)).toContain('reached another process')
  const otherNewNode = await serve(socket => socket.end(crypto.randomUUID()))
  expect(await probeOwnAddress(otherNewNode, own)).toContain('reached another process')
  expect(await probeOwnAddress({ host, port: own.port + 1 }, own)).toContain('ECONNREFUSED')
})

const settingsFor = (name: string, server: string, port: number) => ({
  'http.listener': `${host}:0`,
  'node.listener': `0.0.0.0:${port}`,
  'controller.quorum.bootstrap.servers': `${server}:${port}`,
  'log.dirs': join(scratch, name),
})

test('a new node whose only bootstrap server is not itself waits, and says so', async () => {
  const settings = settingsFor('second', 'first.invalid', await allocatePorts())
  const node = new NodeProcess({ ...anyPorts, ...settings })
  const { reason } = await node.logged('new node is waiting, and does not bootstrap a cluster')
  expect(reason).toMatch(/does not resolve.*advertised\.listeners.*controller\.quorum\.voters=1@/)
  const { port } = await node.logged('http served')
  const response = await fetch(`http://${host}:${port}/readyz`)
  expect([response.status, await response.text()]).toEqual([503, expect.stringContaining(reason)])
  expect(existsSync(join(settings['log.dirs'], 'meta.properties'))).toBe(false)
}, 60_000)

test(
  'a new node bootstraps under another name for itself',
  { tags: 'needs-linux', timeout: 60_000 },
  async () => {
    const settings = settingsFor('first', '127.0.0.2', await allocatePorts())
    expect(loadConfig({ overrides: settings }).bootstrapDoubt).toBeDefined()
    const node = new NodeProcess({ ...anyPorts, ...settings })
    const { port } = await node.logged('http served')
    await expect
      .poll(async () => (await fetch(`http://${host}:${port}/readyz`)).text(), { timeout: 30_000 })
      .toBe('ok\n')
  },
)

test('a node that has been in a cluster needs no proof', async () => {
  const config = loadConfig({ overrides: settingsFor('old', 'renamed.invalid', 9093) })
  mkdirSync(config.metadataDirectory, { recursive: true })
  formatOrVerifyDirectory(config.dataDirectory, config, systemRandom())
  writeFileSync(join(config.metadataDirectory, 'CURRENT'), '')
  const reported = []
  await waitForBootstrapProof(config, { logEvent() {}, reportWait: each => reported.push(each) })
  expect(reported).toEqual([])
})
