/** Starts a node per configuration, and compares its real sockets with `security check`. */
import { randomUUID } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { afterEach, expect, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { authority, authorizer, stores } from '@trimaran/test-support/transport/secured-peers'
import { allocatePorts } from '@trimaran/test-support/ports'
import { listeningAddresses } from '../../support/proc.ts'
import { clusterId, probeHttp, probeInterNode, probeKafka } from './socket-probes.ts'

vi.setConfig({ testTimeout: 120_000 })
afterEach(killNodes)

const scratch = scratchDirectory()
const ca = authority.certificate
const tls = stores('node', { hosts: ['127.0.0.1', '127.0.0.2', '::1', 'node.internal'] })
const { key, certificate: cert } = issueCertificate(authority, { subject: 'client' })
const secret = { 'node.link.secret': 'a secret of all nodes' }
const scram = { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' }
const map = 'listener.security.protocol.map'
const voter = { 'controller.quorum.voters': '1@127.0.0.1:#1' }
const provided = join(scratch, 'provided.properties')
writeFileSync(provided, 'clientAuth=required\n')

/** `#N` stands for a free port. The last column lists the errors that the check must report. */
const matrix = [
  [
    'no security',
    { ...voter, listeners: 'PLAINTEXT://0.0.0.0:#0', 'http.listener': '0.0.0.0:#2' },
    ['PLAINTEXT anonymous-access', 'CONTROLLER anonymous-access', 'CONTROLLER inter-node-open'],
  ],
  [
    'a private inter-broker listener, and a voter on another interface',
    {
      ...voter,
      ...scram,
      listeners: 'SASL_PLAINTEXT://:#0,PLAINTEXT://127.0.0.2:#2',
      'http.listener': '127.0.0.1:#3',
    },
    [],
  ],
  [
    'a link secret with a PLAINTEXT controller listener',
    {
      ...voter,
      ...scram,
      ...secret,
      listeners: 'SASL_PLAINTEXT://0.0.0.0:#0,V6://[::1]:#0,CONTROLLER://:#1',
      [map]: 'V6:PLAINTEXT,CONTROLLER:PLAINTEXT',
    },
    [],
  ],
  [
    'TLS, mTLS, SASL, ACLs, HTTPS, a config provider and a disabled mechanism',
    {
      ...voter,
      ...scram,
      ...tls,
      ...authorizer,
      listeners: 'SSL://:#0,CONTROLLER://:#1,SASL_SSL://:#2,OPTIONAL://:#3,BOTH://:#4,OFF://:#5',
      [map]: 'CONTROLLER:SSL,OPTIONAL:SSL,BOTH:SASL_SSL,OFF:SASL_SSL',
      'super.users': 'User:CN=node',
      'config.providers': 'file',
      'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
      'ssl.client.auth': `\${file:${provided}:clientAuth}`,
      'listener.name.optional.ssl.client.auth': 'requested',
      'listener.name.both.ssl.client.auth': 'required',
      'listener.name.off.sasl.enabled.mechanisms': 'OAUTHBEARER',
      'http.listener': ':#6',
      'http.ssl.enable': 'true',
      'http.token': 'a token for the monitors',
    },
    ['OFF mechanism-disabled'],
  ],
  [
    'a dedicated controller that is migrating to secured links',
    {
      ...voter,
      ...tls,
      ...secret,
      'process.roles': 'controller',
      listeners: 'CONTROLLER://[::]:#1',
      [map]: 'CONTROLLER:SSL',
      'node.link.security': 'accept',
    },
    ['CONTROLLER inter-node-optional'],
  ],
  [
    'a single node without inter-node credentials',
    { ...scram, listeners: 'SASL_PLAINTEXT://:#0', 'node.listener': ':#1' },
    [],
  ],
  [
    'a sole voter whose inter-node listeners are PLAINTEXT',
    {
      ...voter,
      ...scram,
      listeners: 'SASL_PLAINTEXT://:#0,PLAINTEXT://127.0.0.1:#2,CONTROLLER://:#1',
      [map]: 'CONTROLLER:PLAINTEXT',
    },
    [],
  ],
  [
    'an authorizer that allows everyone',
    {
      ...voter,
      ...authorizer,
      listeners: 'PLAINTEXT://:#0,CONTROLLER://127.0.0.1:#1',
      'allow.everyone.if.no.acl.found': 'true',
    },
    ['PLAINTEXT anonymous-access'],
  ],
] as const

async function withPorts(settings: object): Promise<Record<string, string>> {
  const first = await allocatePorts()
  return JSON.parse(
    JSON.stringify(settings).replaceAll(/#(\d)/g, (_, at) => String(first + Number(at))),
  )
}

function targetsOf(address: string) {
  const [, bound, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address)
  const hosts = { '*': ['127.0.0.1', '::1'], '0.0.0.0': ['127.0.0.1'] }[bound] ?? [bound]
  return hosts.map(host => ({ host, port: Number(port) }))
}

const isOpen = ({ authentication }): boolean => ['none', 'optional'].includes(authentication)

async function expectHttp(target, { services }) {
  for (const each of services) {
    const path = each.service === 'http' ? '/metrics' : '/api/v1/topics'
    await expect
      .poll(() => probeHttp(target, path, ca), { timeout: 60_000 })
      .toEqual({ encryption: each.encryption, status: isOpen(each) ? 200 : 401 })
  }
}

async function expectKafkaAndLinks(target, { listener, services }, findings) {
  const [kafka, links] = ['kafka', 'inter-node'].map(
    name => services.find(({ service }) => service === name) ?? null,
  )
  const isLimited = findings.some(
    ({ id, details }) => id === 'anonymous-with-acls' && details.listener === listener,
  )
  await expect
    .poll(() => probeKafka(target, ca, { key, cert }), { timeout: 60_000, message: listener })
    .toEqual(
      kafka && {
        encryption: kafka.encryption,
        needsCertificate: kafka.methods.includes('mTLS') && !isOpen(kafka),
        mechanisms: kafka.methods.filter(name => !['mTLS', 'local'].includes(name)),
        // The probes come from this machine.
        anonymous:
          isOpen(kafka) || kafka.methods.includes('local')
            ? isLimited
              ? 'denied'
              : 'served'
            : 'rejected',
      },
    )
  await expect
    .poll(() => probeInterNode(target), { timeout: 60_000, message: listener })
    .toBe(links && (isOpen(links) ? 'served' : 'rejected'))
}

test.for(matrix)('the sockets behave as reported with %s', async ([name, template, errors]) => {
  const directory = join(scratch, `data-${randomUUID()}`)
  const settings = {
    ...(await withPorts(template)),
    'cluster.id': clusterId,
    'log.dirs': directory,
  }
  const overrides = Object.entries(settings).flatMap(entry => ['-o', entry.join('=')])
  const { code, stdout, stderr } = await command(['security', 'check', '--json', ...overrides])
  expect([code, stderr]).toEqual([errors.length === 0 ? 0 : 1, ''])
  expect(stdout).not.toMatch(/a secret of|a token for|PRIVATE KEY/)
  expect(existsSync(directory)).toBe(false)
  const { sockets, findings } = JSON.parse(stdout)
  const found = findings.filter(({ severity }) => severity === 'error')
  expect(found.map(({ id, details }) => `${details.listener} ${id}`)).toEqual(errors)

  const node = new NodeProcess(settings)
  await Promise.race([node.logged('node started'), node.exited])
  expect(node.lines).toContainEqual(expect.objectContaining({ msg: 'node started' }))
  expect(node.lines.filter(({ msg }) => msg === 'listener exposure')).toMatchObject(
    sockets.flatMap(({ services }) => services),
  )
  const warned = node.lines.filter(({ level }) => level === 40).map(({ msg }) => msg)
  const warnings = findings.filter(({ severity }) => severity !== 'info').map(each => each.message)
  expect(warnings.filter(each => warned.includes(each))).toEqual(
    name === 'no security' ? [] : warnings,
  )

  for (const socket of sockets) {
    const verify = socket.listener === 'HTTP' ? expectHttp : expectKafkaAndLinks
    for (const target of socket.addresses.flatMap(targetsOf)) await verify(target, socket, findings)
  }
  const reported = sockets
    .flatMap(({ addresses }) => addresses)
    .map(each => each.replace('*', '[::]'))
  expect(listeningAddresses(node.child.pid).toSorted()).toEqual(reported.toSorted())
})
