// Valid credentials are accepted over TLS, and missing, wrong or untrusted ones are rejected.
import assert from 'node:assert/strict'
import { LocalCluster, startCluster } from 'trimaran'
import { withClient } from 'trimaran/client'

const untrusted = new LocalCluster({ nodes: 1, security: { protocol: 'SSL' } }).credentials()

function listTopics(cluster, changes = {}) {
  const { ca, certificate, key, mechanism, username, password } = {
    ...cluster.credentials(),
    ...changes,
  }
  const security = {
    tls: { context: { ca, cert: certificate, key } },
    sasl: mechanism && { mechanism, username, password },
  }
  const options = { bootstrapServer: cluster.bootstrapServers, security, retryTimeoutMs: 0 }
  return withClient(options, client => client.metadata(null))
}

const invalid = {
  SASL_SSL: [{ password: 'wrong' }, { ca: untrusted.ca }],
  SSL: [
    { certificate: undefined, key: undefined },
    { certificate: untrusted.certificate, key: untrusted.key },
  ],
}
for (const [protocol, attempts] of Object.entries(invalid)) {
  const cluster = await startCluster({ nodes: 1, security: { protocol } })
  await cluster.createTopic({ name: 'orders' })
  for (const changes of attempts) await assert.rejects(listTopics(cluster, changes))
  assert.equal((await listTopics(cluster)).topics[0].name, 'orders')
  await cluster.stop()
}

const hasTlsLinks = process.versions.deno === undefined
if (hasTlsLinks) {
  const config = { 'node.link.security': 'require' }
  const cluster = await startCluster({ nodes: 2, security: true, config })
  cluster.waitMs = 30_000
  await cluster.createTopic({ name: 'orders', records: [{ key: 'a' }] })
  await cluster.stop()
} else {
  // This is the documented limit. Remove it when Deno gets the function.
  assert.equal((await import('node:tls')).TLSSocket.prototype.exportKeyingMaterial, undefined)
}
console.log('ok')
