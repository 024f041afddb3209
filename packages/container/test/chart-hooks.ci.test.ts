/** Tests the Helm hooks with an in-memory namespace and a real cluster. */
import { X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { prepare as prepareAloud } from '../src/chart/prepare.ts'
import { provision as provisionAloud } from '../src/chart/provision.ts'
import { run } from '../../cli/src/program.ts'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const runCommand = args => run(['node', 'trimaran', ...args])
const quiet =
  hook =>
  (namespace, plan, ...rest) => {
    const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    return hook(namespace, plan, runCommand, ...rest).finally(() => output.mockRestore())
  }
const [prepare, provision] = [quiet(prepareAloud), quiet(provisionAloud)]

const usual = {
  name: 'k',
  namespace: 'shop',
  bootstrapServer: 'k.shop.svc:9092',
  protocol: 'SASL_SSL',
  clusterId: 'first',
  voters: 3,
  controllers: 0,
  replicas: 3,
  volumeBytes: 2 ** 30,
  podsChecksum: 'a',
  scaleDown: 'drain',
  restartWhileUnready: false,
  tlsSecret: 'k-tls',
  ownCertificateHosts: ['k', '*.shop.svc'],
  users: { shop: {} },
  topics: {},
}

function emptyNamespace(secrets = {}) {
  const objects = { secrets, configmaps: {}, pods: [], persistentvolumeclaims: [] }
  return {
    objects,
    read: async (kind, name) => objects[kind][name] ?? null,
    write: async (kind, name, data) => {
      objects[kind][name] = { ...objects[kind][name], ...data }
    },
    list: async kind => objects[kind],
  }
}

async function installed(plan = usual, readiness = [true, true, true], secrets = {}) {
  const namespace = emptyNamespace(secrets)
  await prepare(namespace, plan)
  namespace.objects.persistentvolumeclaims.push({ name: 'data-k-0' })
  namespace.objects.pods.push(...readiness.map((isReady, at) => ({ name: `k-${at}`, isReady })))
  return namespace
}

describe('before an upgrade', () => {
  test('a NodePort with a fixed host needs an explicit traffic policy', async () => {
    const upgrade = prepare(await installed(), { ...usual, needsTrafficPolicy: true })
    await expect(upgrade).rejects.toThrow('external.trafficPolicy=Local')
  })

  test('pods that share a host are spread only on request, since their volumes may not move', async () => {
    const namespace = await installed()
    const plan = { ...usual, poolsWithDefaultSpread: ['k'] }
    for (const pod of namespace.objects.pods) pod.unconstrainedHost = `host-of-${pod.name}`
    await prepare(namespace, plan)
    namespace.objects.pods[2].unconstrainedHost = 'host-of-k-0'
    await expect(prepare(namespace, plan)).rejects.toThrow('k-0, k-2 share')
    await prepare(namespace, { ...plan, poolsWithDefaultSpread: [] })
  })

  test('secrets are not regenerated, and a new hostname is certified by the same CA', async () => {
    const namespace = await installed()
    const { 'k-tls': tls, ...others } = structuredClone(namespace.objects.secrets)
    await prepare(namespace, usual)
    expect(namespace.objects.secrets).toEqual({ 'k-tls': tls, ...others })
    await prepare(namespace, { ...usual, ownCertificateHosts: ['k', '10.0.0.1'] })
    expect(namespace.objects.secrets).toMatchObject(others)
    const renewed = new X509Certificate(namespace.objects.secrets['k-tls']['tls.crt'])
    expect(renewed.checkIP('10.0.0.1')).toBe('10.0.0.1')
    expect(renewed.verify(new X509Certificate(tls['ca.crt']).publicKey)).toBe(true)
  })

  test.each([
    [{ voters: 5, replicas: 5 }, 'set voters=3'],
    [{ controllers: 3 }, 'controllers.replicas cannot change'],
    [{ clusterId: 'second' }, 'set clusterId=first'],
    [{ volumeBytes: 2 ** 29 }, 'the current volume size of 1024Mi'],
    [{ protocol: 'SSL' }, 'The nodes use SASL_SSL'],
  ])('%j is rejected while the PVCs exist', async (change, words) => {
    const namespace = await installed()
    await expect(prepare(namespace, { ...usual, ...change })).rejects.toThrow(words)
    namespace.objects.persistentvolumeclaims = [{ name: 'data-k-other-0' }]
    await prepare(namespace, { ...usual, ...change })
  })

  test('an installation over existing PVCs requires all their brokers and their password', async () => {
    const namespace = await installed({ ...usual, replicas: 5 }, [])
    await expect(prepare(namespace, usual)).rejects.toThrow('Install with replicas=5')
    namespace.objects.secrets = {}
    await expect(prepare(namespace, { ...usual, replicas: 5 })).rejects.toThrow(
      'secrets are missing',
    )
    expect(namespace.objects.secrets).toEqual({})
  })

  test('a restart is rejected if it would stop a ready pod while another is down', async () => {
    const restart = { ...usual, podsChecksum: 'b' }
    const namespace = await installed(usual, [false, true, true])
    await prepare(namespace, usual, 0)
    await expect(prepare(namespace, restart, 0)).rejects.toThrow('not ready: k-0.')
    await prepare(namespace, { ...restart, restartWhileUnready: true }, 0)
    await prepare(await installed(usual, [true, true, false]), restart, 0)
  })

  test.each([
    [{ passwordSecret: { name: 'none' } }, 'users.shop.passwordSecret: there is no secret none'],
    [
      { acls: [{ allow: 'write', group: 'g' }] },
      'users.shop.acls: A group supports the operations',
    ],
  ])('a user with %j is rejected', async (shop, words) => {
    await expect(prepare(emptyNamespace(), { ...usual, users: { shop } })).rejects.toThrow(words)
  })

  test('a rule that is unlikely to match is a warning for ALLOW, and an error for DENY', async () => {
    const output = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    onTestFinished(() => output.mockRestore())
    const install = rule =>
      prepare(emptyNamespace(), { ...usual, users: { shop: { acls: [rule] } } })
    await install({ allow: 'read', group: 'a,b' })
    expect(output.mock.calls.join()).toContain('users.shop.acls: The rule for "a,b"')
    await expect(install({ deny: 'read', group: 'a,b' })).rejects.toThrow('cannot match')
  })
})

const security = { protocol: 'SASL_PLAINTEXT', users: { admin: { password: 'first' }, alice: {} } }
const cluster = await startCluster({ nodes: 1, security })
afterAll(() => cluster.stop())

describe('after an upgrade', async () => {
  const { bootstrapServers: bootstrapServer } = cluster
  const plan = { ...usual, bootstrapServer, protocol: security.protocol, replicas: 1, users: {} }
  const namespace = await installed(plan, [], { 'k-user-admin': { password: 'first' } })
  const { secrets } = namespace.objects
  const file = join(scratchDirectory(), 'client.properties')

  async function upgrade(values) {
    await prepare(namespace, { ...plan, ...values })
    await provision(namespace, { ...plan, ...values })
  }

  /** Runs a command as it runs in a pod. */
  function as(user, line) {
    writeFileSync(file, secrets[`k-user-${user}`]['client.properties'])
    vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', bootstrapServer)
    vi.stubEnv('TRIMARAN_COMMAND_CONFIG', file)
    onTestFinished(() => void vi.unstubAllEnvs())
    return command(line)
  }
  const said = async line => (await as('admin', line)).stdout

  test('deletes resources removed from the Helm values, and keeps manually created ones', async () => {
    const shop = { acls: [{ allow: ['read', 'write'], topic: 'orders*' }] }
    await upgrade({
      users: { shop: { ...shop, quotas: { producer_byte_rate: 1234 } }, guest: shop },
      topics: { orders: { config: { 'retention.ms': 604_800_001 } }, old: {} },
    })
    expect((await as('guest', 'topics list')).stdout).toBe('orders\n')
    expect(await said('quotas list')).toMatch(/shop.*1,?234/)
    expect(await said('configs describe topic orders')).toContain('604800001')
    await said('acls deny shop read --topic by-hand')
    await said('configs alter topic orders --set segment.ms=7654321')

    await upgrade({
      users: { shop: { acls: [{ allow: 'read', topic: 'orders*' }] } },
      topics: { orders: { partitions: 3 } },
    })
    expect(JSON.parse(await said('acls list --user shop --json'))).toMatchObject([
      { resourceName: 'by-hand' },
      { resourceName: 'orders', operation: 'read' },
    ])
    expect(await said('acls list')).not.toContain('guest')
    expect((await said('users list')).match(/^[a-z]+/gm)).toEqual(['admin', 'alice', 'shop'])
    expect(await said('quotas list')).toBe('No matching quotas.\n')
    const settings = await said('configs describe topic orders')
    expect([/604800001/.test(settings), /7654321/.test(settings)]).toEqual([false, true])
    expect(await said('topics describe orders')).toContain('3 partitions')
    expect(await said('topics list')).toBe('old\norders\n')
  })

  test('a topic that cannot be reconciled is reported, and the others are created', async () => {
    await said('topics create wide --partitions 2')
    const topics = { wide: { partitions: 1 }, odd: { config: { colour: 'red' } }, fine: {} }
    await expect(upgrade({ topics })).rejects.toThrow(/topics\.wide: it has 2 .*\ntopics\.odd: /)
    expect(await said('topics list')).toContain('fine')
  })

  test('a password follows its secret, also that of the administrator', async () => {
    const users = { shop: { passwordSecret: { name: 'own', key: 'word' } } }
    for (const word of ['a "b" \\ c;', 'second']) {
      secrets.own = { word: `${word}\n` }
      secrets['k-user-admin'].password = `${word},]`
      await upgrade({ users })
      expect(secrets['k-user-shop'].password).toBe(word)
      for (const user of ['admin', 'shop']) expect((await as(user, 'topics list')).code).toBe(0)
    }
  })

  test('credentials from the environment are not sent to brokers given with -b', async () => {
    expect((await as('admin', `topics list -b ${bootstrapServer}`)).code).toBe(1)
  })

  test('helm test reports an unavailable broker', async () => {
    expect((await as('admin', 'container chart test 2')).stderr).toContain('are not available: 0.')
  })
})
