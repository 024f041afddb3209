import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { anyPorts, killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'

vi.setConfig({ testTimeout: 60_000 })
afterEach(killNodes)
const directory = scratchDirectory()
const token = 'a token for the monitors'

async function startNode(ports: number[], file: string, settings = {}): Promise<NodeProcess> {
  const path = join(directory, `${ports[0]}.yml`)
  writeFileSync(path, file)
  const agents = ports.map(port => `-javaagent:jmx_prometheus.jar=127.0.0.1:${port}:"${path}"`)
  const overrides = { ...anyPorts, 'log.dirs': join(directory, String(ports[0])), ...settings }
  const node = new NodeProcess(overrides, { KAFKA_OPTS: agents.join(' ') })
  await node.logged('node started')
  return node
}

test("an agent's port serves only /metrics, and one that is in use is reported", async () => {
  const other = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void other.close())
  await once(other, 'listening')
  const port = await allocatePorts(1)
  const settings = { 'http.listener': '127.0.0.1:0', 'test.faults': 'true' }
  const node = await startNode([other.address().port, port], 'rules: []', settings)
  const { reason } = await node.logged("the JMX exporter agent's port is not opened")
  expect(reason).toContain('EADDRINUSE')
  const url = `http://127.0.0.1:${port}`
  expect(await (await fetch(`${url}/metrics?a=b`)).text()).toMatch(/^kafka_server_/m)
  const paths = '/ /api/topics /assets/a /status /jolokia /profile /faults/a /healthz /metrics/a'
  for (const path of paths.split(' '))
    expect([path, (await fetch(url + path)).status]).toEqual([path, 404])
})

test("a protected agent's port requires TLS and the token, even from localhost", async () => {
  const authority = createCertificateAuthority()
  const issued = issueCertificate(authority, { subject: 'node', hosts: ['127.0.0.1'] })
  writeFileSync(join(directory, 'node.pem'), issued.key + issued.certificate)
  const port = await allocatePorts(1)
  await startNode([port], 'httpServer:\n  ssl:\n  authentication:', {
    'http.token': token,
    'http.ssl.enable': 'true',
    'listener.name.http.ssl.keystore.type': 'PEM',
    'listener.name.http.ssl.keystore.location': join(directory, 'node.pem'),
  })
  const statusOf = async (auth?: string): Promise<number> => {
    const options = { agent: false, ca: authority.certificate, auth }
    const [response] = await once(get(`https://127.0.0.1:${port}/metrics`, options), 'response')
    return response.resume().statusCode
  }
  const headers = { authorization: `Bearer ${token}` }
  expect((await fetch(`http://127.0.0.1:${port}/metrics`, { headers })).status).toBe(400)
  expect([await statusOf(), await statusOf('a:wrong')]).toEqual([401, 401])
  expect(await statusOf(`prometheus:${token}`)).toBe(200)
})

test('an unreadable token file keeps the port closed, and the node starts', async () => {
  const port = await allocatePorts(1)
  const node = await startNode([port], '', { 'http.token.file': join(directory, 'missing') })
  const { reason } = await node.logged("the JMX exporter agent's port is not opened")
  expect(reason).toContain('http.token.file')
  await expect(fetch(`http://127.0.0.1:${port}/metrics`)).rejects.toThrow('fetch failed')
})
