import http from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { randomUuid } from '@trimaran/common'
import { loadConfig } from '@trimaran/config/server-config'
import { systemClock } from '@trimaran/runtime/clock'
import { systemRandom } from '@trimaran/runtime/random'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { expect } from 'vitest'
import { NodeHost } from '../../src/node-host.ts'
import { MemoryStorage } from '../../src/directories/node-storage.ts'

export const eventually = { timeout: 30_000, interval: 10 }
export const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}
export const authority = createCertificateAuthority()
const { key, certificate } = issueCertificate(authority, { subject: 'node', hosts: ['127.0.0.1'] })

export const withProtocol = (protocol: string) => ({
  'listener.security.protocol.map': `CLIENT:${protocol},CONTROLLER:PLAINTEXT`,
})

export const mutualTls = {
  ...withProtocol('SSL'),
  'schema.registry.listener': 'https://127.0.0.1:0',
  'listener.name.client.ssl.client.auth': 'required',
  'listener.name.client.ssl.keystore.type': 'PEM',
  'listener.name.client.ssl.keystore.key': key,
  'listener.name.client.ssl.keystore.certificate.chain': certificate,
  'listener.name.client.ssl.truststore.type': 'PEM',
  'listener.name.client.ssl.truststore.certificates': authority.certificate,
}

export const configOf = (settings = {}) =>
  loadConfig({
    overrides: {
      listeners: 'CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      ...withProtocol('PLAINTEXT'),
      'node.link.security': 'none',
      'silence.detection.enable': 'false',
      'schema.registry.listener': 'http://127.0.0.1:0',
      ...settings,
    },
  })

export function openHost(settings = {}, log: string[] = []): Promise<NodeHost> {
  const [config, random, clusterId] = [configOf(settings), systemRandom(), 'registry']
  const identity = { clusterId, nodeId: config.nodeId, directoryId: randomUuid(random) }
  return NodeHost.open({
    config,
    clusterId,
    random,
    clock: systemClock,
    logEvent: (_level, phrase) => log.push(phrase),
    openStorage: async () => new MemoryStorage(identity).open(),
    onFatal: error => expect.unreachable(String(error)),
  })
}

/** The hosts must have the node IDs 1, 2 and so on. */
export async function start(...hosts: NodeHost[]): Promise<void> {
  const voters = hosts.map((host, at) => ({ nodeId: at + 1, ...host.nodeAddress }))
  const isComplete = ({ brokers }) =>
    voters.every(({ nodeId }) => brokers.get(nodeId)?.fenced === false)
  await Promise.all(hosts.map(host => host.start(voters).whenImage(isComplete)))
}

/** Sends `line`, such as `GET /subjects`, on a new connection. Objects are sent as JSON. */
export async function call(host: NodeHost, line: string, { body, ...options } = {}) {
  const [method, path] = line.split(' ')
  const target = { host: '127.0.0.1', port: host.registry.port, method, path, agent: false }
  const response = await new Promise((resolve, reject) => {
    const request = (options.ca ? https : http).request({ ...target, ...options }, resolve)
    request.setHeader('connection', 'keep-alive')
    // Without a Content-Length header, this makes the body chunked.
    if (body !== undefined) request.write(Buffer.isBuffer(body) ? body : JSON.stringify(body))
    request.on('error', reject).end()
  })
  const { statusCode: status, headers, socket } = response
  const json = JSON.parse(await text(response))
  socket.destroy()
  expect(headers['content-type']).toBe('application/vnd.schemaregistry.v1+json')
  return { status, headers, json, code: json.error_code ?? status }
}

export const codeOf = async (...args: Parameters<typeof call>) => (await call(...args)).code
