// Valid credentials are accepted over TLS, and missing, wrong or untrusted ones are rejected.
import assert from 'node:assert/strict'
import { startCluster } from 'trimaran'
import { ClusterClient } from 'trimaran/client'

const other = await startCluster({ nodes: 1, security: { protocol: 'SSL' } })
const untrusted = other.credentials()
await other.stop()

async function listTopics(cluster, changes = {}) {
  const { ca, certificate, key, mechanism, username, password } = {
    ...cluster.credentials(),
    ...changes,
  }
  const security = {
    tls: { context: { ca, cert: certificate, key } },
    sasl: mechanism && { mechanism, username, password },
  }
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers, security, retryTimeoutMs: 0 })
  try {
    return await client.metadata(null)
  } finally {
    await client.close()
  }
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
