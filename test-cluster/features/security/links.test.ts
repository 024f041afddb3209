import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { afterEach, expect, test } from 'vitest'
import { killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { allocatePorts } from '@trimaran/test-support/ports'

const scratch = scratchDirectory()
const host = '127.0.0.1'
const firstPort = await allocatePorts()
const slowly = { timeout: 60_000, interval: 250 }
const authority = createCertificateAuthority()
writeFileSync(join(scratch, 'ca.pem'), authority.certificate)
afterEach(killNodes)

/**
 * Each broker has a certificate of its own that is only for servers, as is usual where
 * `ssl.client.auth` is off.
 */
function stores(subject: string, issuer = authority) {
  const { key, certificate } = issueCertificate(issuer, {
    subject,
    hosts: [host],
    usages: ['server'],
  })
  const file = join(scratch, `${subject}.pem`)
  writeFileSync(file, key + certificate)
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': file,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(scratch, 'ca.pem'),
  }
}

const start = (name: string, settings, environment = {}): NodeProcess =>
  new NodeProcess(
    {
      'http.listener': `${host}:0`,
      'http.trust.loopback': 'true',
      'log.dirs': join(scratch, name),
      ...settings,
    },
    environment,
  )

async function request(node: NodeProcess, path: string): Promise<string> {
  const { port } = await node.logged('http served')
  return (await fetch(`http://${host}:${port}${path}`)).text()
}

const statusOf = async (node: NodeProcess) => JSON.parse(await request(node, '/status'))

test(
  'brokers with TLS between them replicate under a separate controller that has no keys',
  { timeout: 120_000 },
  async () => {
    const quorum = {
      'controller.quorum.voters': `1@${host}:${firstPort}`,
      'controller.listener.names': 'CONTROLLER',
    }
    start('controller', {
      ...quorum,
      'node.id': '1',
      'process.roles': 'controller',
      listeners: `CONTROLLER://${host}:${firstPort}`,
    })
    const brokers = [2, 3].map(id =>
      start(
        `broker-${id}`,
        {
          ...quorum,
          ...stores(`broker-${id}`),
          'node.id': String(id),
          'process.roles': 'broker',
          listeners: `SSL-INTERNAL://${host}:0`,
          'node.listener': `${host}:0`,
          'inter.broker.listener.name': 'SSL-INTERNAL',
          'listener.security.protocol.map': 'SSL-INTERNAL:SSL,CONTROLLER:PLAINTEXT',
          'log.level': 'debug',
        },
        { KAFKA_CREATE_TOPICS: 'orders:2:2' },
      ),
    )
    for (const [at, broker] of brokers.entries()) {
      const linked = () =>
        broker.lines.filter(({ msg }) => msg === 'link is up').map(({ peer }) => peer)
      await expect.poll(linked, slowly).toEqual([1, 3 - at])
      const { warnings, partitions } = await statusOf(broker)
      expect(warnings).toEqual([
        'The link to node 1 is in plaintext: that node has no secured links.',
      ])
      expect(partitions.map(({ isr }) => isr.length)).toEqual([2, 2])
    }
  },
)

test(
  'a node joins through a TLS-only broker, and one with a different CA gets an explanation',
  { timeout: 120_000 },
  async () => {
    const port = firstPort + 1
    const ssl = { 'security.inter.broker.protocol': 'SSL' }
    // Nothing listens at the ZooKeeper address, so the broker starts alone.
    const first = start('first', {
      ...ssl,
      ...stores('first'),
      'zookeeper.connect': `${host}:${port + 1}`,
      listeners: `SSL://${host}:${port}`,
    })
    const { clusterId } = await first.logged('node started')
    const joining = (id: number) => ({
      ...ssl,
      'node.id': String(id),
      'cluster.id': String(clusterId),
      'controller.quorum.bootstrap.servers': `${host}:${port}`,
      listeners: `SSL://${host}:0`,
      'node.listener': `${host}:0`,
    })
    const second = start('second', { ...joining(2), ...stores('second') })
    const stranger = start('stranger', {
      ...joining(3),
      ...stores('stranger', createCertificateAuthority()),
    })
    const reason = 'its certificate is not from an issuer in the trust store'
    await expect.poll(() => request(second, '/healthz'), slowly).toBe('ok\n')
    await expect.poll(() => request(stranger, '/healthz'), slowly).toContain(reason)
    expect(await first.logged('link refused')).toMatchObject({
      peer: 3,
      reason: expect.stringContaining(reason),
    })
    expect((await statusOf(first)).brokers.map(({ id }) => id)).toEqual([1, 2])
  },
)

test(
  'the secret of the links and the token are in no log and on no page',
  { timeout: 120_000 },
  async () => {
    const node = start('marked', {
      listeners: `PLAINTEXT://${host}:0,CONTROLLER://${host}:0`,
      'node.link.secret': 'marked secret of the links',
      'http.token': 'marked token of the monitors',
      'log.level': 'trace',
    })
    await node.logged('node started')
    const pages = await Promise.all(
      ['/status', '/metrics', '/jolokia/list', '/healthz?verbose'].map(path => request(node, path)),
    )
    expect(pages[0]).toContain('"clusterId"')
    expect(JSON.stringify([pages, node.lines, node.stderr])).not.toMatch(/marked (secret|token)/)
    const { port } = await node.logged('http served')
    const proxied = await fetch(`http://${host}:${port}/status`, {
      headers: { forwarded: 'for=unknown' },
    })
    expect(proxied.status).toBe(401)
  },
)
