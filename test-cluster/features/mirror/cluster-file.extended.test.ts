/** Moves the topics, ACLs, quotas and users of Apache Kafka to Trimaran, and changes Kafka. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { alterQuotas } from '@trimaran/admin/quotas'
import { createTopics } from '@trimaran/admin/topics'
import { setCredential } from '@trimaran/admin/users'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { hasApacheKafka } from '../../support/apache.ts'
import { cliMain, run } from '../../support/run.ts'
import { startSecuredKafka, timeoutMs } from './secured-kafka.ts'

const matches = { code: 0, stdout: 'The cluster matches the file.\n' }
const trimaran = (...args: string[]) =>
  run(process.execPath, [cliMain, ...args], { env: { ...process.env, PASSWORD_SHOP: 'new' } })

const changed = `
scope: { topics: '*', quotas: '*', users: '*', acls: shop }
topics:
  orders: { partitions: 4, config: { cleanup.policy: 'compact, delete', min.cleanable.dirty.ratio: 0.00010 } }
  refunds: { config: { retention.ms: 9223372036854775807 } }
users:
  shop:
    password: { env: PASSWORD_SHOP }
    acls:
      - { allow: read, topic: orders }
      - { deny: all, cluster: true }
`

test.skipIf(!hasApacheKafka).each(['3.9.1', kafkaVersion])(
  'an export of Kafka %s applies to an empty cluster without a difference',
  async version => {
    const root = mkdtempSync(join(tmpdir(), 'trimaran-export-'))
    onTestFinished(() => rmSync(root, { recursive: true, force: true }))
    const { address, client, sourceOptions } = await startSecuredKafka(root, version, [1])
    await createTopics(client, [
      {
        name: 'orders',
        partitions: 3,
        configs: [
          ['cleanup.policy', 'compact'],
          ['segment.ms', '7654321'],
        ],
      },
      { name: 'old' },
    ])
    await alterQuotas(client, { user: 'shop' }, [['producer_byte_rate', 1_048_576]])
    await alterQuotas(client, { user: null, 'client-id': 'batch' }, [['request_percentage', 12.5]])
    await alterQuotas(client, { ip: '10.0.0.1' }, [['connection_creation_rate', 5]])
    await setCredential(client, 'shop', {
      mechanism: 'SCRAM-SHA-256',
      password: 'old',
      iterations: 8192,
    })
    await trimaran(
      'acls',
      'deny',
      'shop',
      'read',
      '--topic',
      'audit-*',
      '--host',
      '10.0.0.2',
      '-b',
      address,
    )

    const file = join(root, 'cluster.yaml')
    const exported = async () => {
      await trimaran('export', '-o', file, '-b', address)
      return readFileSync(file, 'utf8')
    }
    await expect.poll(exported).toContain('audit-*')
    const text = await exported()
    expect(text).toContain(
      'config:\n      cleanup.policy: compact\n      segment.ms: 7654321\nusers:',
    )
    expect(await trimaran('diff', file, '-b', address)).toMatchObject(matches)

    const config = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    }
    const cluster = await startCluster({ nodes: 1, config })
    onTestFinished(() => cluster.stop())
    const target = ['-b', cluster.bootstrapServers]
    expect(await trimaran('apply', file, '--yes', ...target)).toMatchObject({ code: 0 })
    expect(await trimaran('diff', file, ...target)).toMatchObject(matches)
    expect((await trimaran('export', ...target)).stdout).toBe(text)

    const [, secured, , properties] = sourceOptions('reader')
    const asReader = ['-b', secured, '--command-config', properties]
    await trimaran('acls', 'deny', 'reader', 'describe-configs', '--cluster', '-b', address)
    await expect
      .poll(() => trimaran('diff', file, ...asReader))
      .toMatchObject({ code: 1, stderr: expect.stringContaining('quotas') })

    writeFileSync(file, 'scope: { acls: reader }')
    const mistyped = [...asReader, '--caller', 'raeder']
    expect((await trimaran('apply', file, '--prune', '--dry-run', ...mistyped)).stderr).toContain(
      'could lock you out',
    )
    writeFileSync(file, 'users: { a: { acls: [{ deny: read, topic: t, host: 10.0.0.0/8 }] } }')
    const withSubnet = await trimaran('apply', file, '--dry-run', '-b', address)
    expect(withSubnet.stderr.includes('does not enforce subnets')).toBe(version === '3.9.1')

    writeFileSync(file, changed)
    expect(await trimaran('diff', file, '-b', address)).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('segment.ms=604800000 (inherited, was 7654321)'),
    })
    expect(await trimaran('apply', file, '--prune', '--yes', '-b', address)).toMatchObject({
      code: 0,
    })
    expect(await trimaran('diff', file, '-b', address)).toMatchObject(matches)
    expect(await exported()).not.toMatch(/old|segment|quotas:\n|audit|SCRAM-SHA-256/)
  },
  timeoutMs,
)
