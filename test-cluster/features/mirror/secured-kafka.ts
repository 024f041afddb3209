import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createAcls } from '@trimaran/admin/acls'
import { ClusterClient } from '@trimaran/client'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { allocatePorts } from '@trimaran/test-support/ports'
import { onTestFinished } from 'vitest'
import { startApache } from '../../support/apache.ts'
import { type Running, until } from '../../support/run.ts'

export const timeoutMs = 300_000
const loginModule = 'org.apache.kafka.common.security.plain.PlainLoginModule required'

const permissions = {
  reader: {
    cluster: ['describe', 'describeConfigs'],
    topic: ['read', 'describeConfigs'],
    group: ['describe'],
  },
  operator: {
    cluster: ['describe', 'describeConfigs'],
    topic: ['read', 'write', 'alter', 'alterConfigs'],
    group: ['read'],
  },
} as const

const acls = Object.entries(permissions).flatMap(([user, resources]) =>
  (['cluster', 'topic', 'group'] as const).flatMap(type =>
    resources[type].map(operation => ({
      principal: `User:${user}`,
      host: '*',
      resourceType: resourceTypes[type],
      resourceName: type === 'cluster' ? 'kafka-cluster' : '*',
      patternType: patternTypes.literal,
      operation: aclOperations[operation],
      permissionType: aclPermissions.allow,
    })),
  ),
)

/** Node 1 is the only controller, so two JVMs suffice to lose a leader. */
const nodeProperties = (root: string, port: number, id: number, replicas: number): string => {
  const listeners = `PLAINTEXT://127.0.0.1:${port + id},SASL_SSL://127.0.0.1:${port + 10 + id}`
  return `process.roles=broker${id === 1 ? ',controller' : ''}
    node.id=${id}
    controller.quorum.voters=1@127.0.0.1:${port}
    controller.listener.names=CONTROLLER
    listeners=${listeners}${id === 1 ? `,CONTROLLER://127.0.0.1:${port}` : ''}
    advertised.listeners=${listeners}
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL
    ssl.keystore.type=PEM
    ssl.keystore.location=${root}/broker.pem
    sasl.enabled.mechanisms=PLAIN
    listener.name.sasl_ssl.plain.sasl.jaas.config=${loginModule} user_reader="reader-secret" user_operator="operator-secret";
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:ANONYMOUS
    log.dirs=${root}/data-${id}
    log.cleaner.backoff.ms=1000
    log.cleaner.dedupe.buffer.size=2000000
    initial.broker.registration.timeout.ms=${timeoutMs}
    group.initial.rebalance.delay.ms=0
    default.replication.factor=${replicas}
    offsets.topic.replication.factor=${replicas}
    offsets.topic.num.partitions=1
    share.coordinator.state.topic.replication.factor=${replicas}
    share.coordinator.state.topic.num.partitions=1
    share.coordinator.state.topic.min.isr=1
    transaction.state.log.replication.factor=${replicas}
    transaction.state.log.num.partitions=1
    transaction.state.log.min.isr=1`
}

function writeCredentials(root: string): void {
  const authority = createCertificateAuthority()
  const broker = issueCertificate(authority, { subject: 'broker', hosts: ['127.0.0.1'] })
  writeFileSync(join(root, 'ca.pem'), authority.certificate)
  writeFileSync(join(root, 'broker.pem'), `${broker.key}\n${broker.certificate}`)
  for (const user of Object.keys(permissions))
    writeFileSync(
      join(root, `${user}.properties`),
      `security.protocol=SASL_SSL
      ssl.truststore.type=PEM
      ssl.truststore.location=${root}/ca.pem
      sasl.mechanism=PLAIN
      sasl.jaas.config=${loginModule} username="${user}" password="${user}-secret";`,
    )
}

/**
 * Starts Apache Kafka for one test. The mirror connects with TLS, SASL and minimal ACLs.
 * Applications use a plaintext listener as a super user, so no ACL could fence them.
 */
export async function startSecuredKafka(root: string, version: string, nodeIds: readonly number[]) {
  const port = await allocatePorts()
  const address = `127.0.0.1:${port + 1}`
  const client = new ClusterClient({
    bootstrapServers: address,
    retryTimeoutMs: 120_000,
    queryTimeoutMs: 30_000,
  })
  onTestFinished(() => client.close())
  writeCredentials(root)
  const nodes = new Map<number, Running>()
  const fileOf = (id: number) => join(root, `${id}.properties`)
  const start = async (id: number): Promise<void> => {
    const node = startApache(version, 'kafka.Kafka', [fileOf(id)])
    nodes.set(id, node)
    onTestFinished(() => node.kill())
    const isLive = async () => {
      node.assertAlive()
      const metadata = await client.metadata([]).catch(() => null)
      return metadata?.brokers.some(each => each.nodeId === id) ?? false
    }
    await until(`Kafka node ${id} is live`, isLive, timeoutMs, 500)
  }
  await Promise.all(
    nodeIds.map(async id => {
      writeFileSync(fileOf(id), nodeProperties(root, port, id, nodeIds.length))
      const format = startApache(version, 'kafka-storage', [
        'format',
        '-t',
        'oldClusterAAAAAAAAAAAA',
        '-c',
        fileOf(id),
      ])
      const { code, stderr } = await format.outcome(timeoutMs)
      assert.equal(code, 0, stderr)
      await start(id)
    }),
  )
  await createAcls(client, acls)
  const sourceOptions = (user: keyof typeof permissions) => [
    '--source',
    `127.0.0.1:${port + 11}`,
    '--source-config',
    join(root, `${user}.properties`),
  ]
  return { address, client, nodes, start, sourceOptions }
}
