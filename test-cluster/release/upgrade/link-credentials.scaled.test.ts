import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createTopics } from '@trimaran/admin/topics'
import { deleteCredential, setCredential } from '@trimaran/admin/users'
import { checkHistory } from '@trimaran/chaos/history'
import { HistoryFile, readHistory } from '@trimaran/chaos/history-file'
import { Load } from '@trimaran/chaos/load/load'
import { singleTopic } from '@trimaran/chaos/load/topics'
import { productVersion } from '@trimaran/common/tool'
import { loadConfig } from '@trimaran/config/server-config'
import { checkStartup } from '@trimaran/server/exposure/check'
import { GrpcTransport } from '@trimaran/transport/grpc-transport'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { encodeEnvelope } from '@trimaran/transport/rpc/envelope'
import { ClusterClient } from 'trimaran/client'
import { expect, onTestFinished, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { logEntries } from '../../support/cli-cluster.ts'
import { cliMain, until } from '../../support/run.ts'
import { hasRelease, extractRelease } from './release.ts'
import { previousRelease as release } from './mixed-cluster.ts'
import {
  brokerUser,
  clusterId,
  host,
  mechanism,
  passwordOf,
  SecuredCluster,
} from './secured-cluster.ts'

const scratch = scratchDirectory()
const scratchForOpenLinks = scratchDirectory()
const secret = { 'node.link.secret': 'the secret that replaces the passwords' }

async function startCluster(
  name: string,
  nodeIds: number[],
  main: string,
  settingsOf = (_cluster: SecuredCluster, _id: number) => brokerUser('old'),
) {
  const cluster = new SecuredCluster(join(scratch, name), nodeIds)
  onTestFinished(() => cluster.kill())
  for (const id of nodeIds) cluster.start(id, main, settingsOf(cluster, id))
  await cluster.whenHealed()
  const connection = {
    bootstrapServers: cluster.bootstrapServers,
    security: {
      tls: { context: { ca: cluster.authority.certificate } },
      sasl: { mechanism, username: 'admin', password: passwordOf('admin') },
    },
  }
  const client = new ClusterClient(connection)
  onTestFinished(() => client.close())
  await setCredential(client, 'new', { mechanism, password: passwordOf('new'), iterations: 4096 })
  await createTopics(client, [{ name: 'load', partitions: 3, replicationFactor: nodeIds.length }])
  await cluster.whenHealed()
  return { cluster, client, connection }
}

/** Returns a function that tries a link to every node. Without credentials it uses plaintext. */
async function outsider(cluster: SecuredCluster, credentials = null) {
  const nodeId = 9
  const overrides = { ...cluster.settingsOf(nodeId), ...credentials }
  const authenticator =
    credentials && (await openLinkAuthenticator(loadConfig({ overrides }), () => {}))
  const transport = await GrpcTransport.load(authenticator)
  onTestFinished(() => transport.close())
  const attempt = (toNodeId: number): Promise<string> => {
    const claim = { clusterId, nodeId, toNodeId }
    const { nodePort } = cluster.portsOf(toNodeId)
    const link = transport.dial(host, nodePort, { claim, host, onResponse() {} })
    const address = { host, port: cluster.portsOf(nodeId).nodePort }
    const empty = { authorizerDigest: '', copyDetection: null, controllerSettings: [] }
    const hello = {
      ...claim,
      ...address,
      ...empty,
      uptimeMs: 0,
      release: productVersion,
      incarnationId: clusterId,
      supportsMultiplexing: true,
      linkNumber: 0,
      stripeNumber: 0,
    }
    link.write(encodeEnvelope({ kind: 'hello', hello }))
    return new Promise(resolve => {
      link.onMessage(() => resolve('linked'))
      link.onClose(reason => resolve(/not authenticated/.test(reason) ? 'rejected' : 'down'))
    }).finally(() => link.destroy())
  }
  return () => Promise.all(cluster.nodeIds.map(attempt))
}

const expectAll = (probe, outcome: string) =>
  expect.poll(probe, { timeout: 30_000 }).toEqual([outcome, outcome, outcome])

/** Tries links without valid credentials until the test ends, and collects the outcomes. */
async function probeContinuously(cluster: SecuredCluster): Promise<string[]> {
  // The second one has a certificate of the cluster's authority, as clients often do.
  const probes = [await outsider(cluster), await outsider(cluster, brokerUser('unknown'))]
  const outcomes: string[] = []
  const stop = new AbortController()
  const running = (async () => {
    for (let round = 0; !stop.signal.aborted; round++) {
      outcomes.push(...(await probes[round % 4 === 0 ? 1 : 0]()))
      await sleep(250)
    }
  })()
  onTestFinished(() => (stop.abort(), running))
  return outcomes
}

test.skipIf(!hasRelease(release))(
  `a secured cluster of ${release} is upgraded and its link credentials are rotated under load, with no lost record and no unauthenticated window`,
  { timeout: 600_000 },
  async () => {
    const oldMain = await extractRelease(release, scratch)
    const { cluster, client, connection } = await startCluster('rotated', [1, 2, 3], oldMain)
    const path = join(scratch, 'history.jsonl')
    const file = new HistoryFile(path)
    const workload = { producers: 1, consumers: 1, acks: -1, recordsPerSecond: 40, seed: 1 }
    const topics = singleTopic('load', 3, {})
    const load = new Load({ ...connection, ...workload, topics, file, transactions: false })
    onTestFinished(() => load.close())
    load.start()
    const outcomes = await probeContinuously(cluster)
    const rejections = (): number => outcomes.filter(each => each === 'rejected').length
    const roll = async settings => {
      for (const id of cluster.nodeIds) {
        await cluster.stop(id)
        cluster.start(id, cliMain, settings)
        await cluster.whenHealed()
        const [records, rejected] = [load.counters.acknowledgedCount, rejections()]
        await until(
          'records are acknowledged',
          () => load.counters.acknowledgedCount > records + 20,
        )
        await until('outsiders are rejected', () => rejections() >= rejected + 3)
        expect(outcomes).not.toContain('linked')
      }
    }
    const asOld = await outsider(cluster, brokerUser('old'))
    const asNew = await outsider(cluster, brokerUser('new'))

    await roll(brokerUser('old'))
    await expectAll(asOld, 'linked')

    // One roll covers two rotations: restarted nodes use SCRAM with the others, and the secret
    // with each other.
    await roll({ ...brokerUser('new'), ...secret, 'node.link.secret.fallback': 'true' })
    await deleteCredential(client, 'old', mechanism)
    await expectAll(asOld, 'rejected')
    await expectAll(asNew, 'linked')

    await roll({ ...brokerUser('new'), ...secret })
    await expectAll(asNew, 'rejected')
    await expectAll(await outsider(cluster, secret), 'linked')

    expect(await load.finish()).toEqual([])
    file.close()
    const verdict = checkHistory(await readHistory(path), { countLeaderAcks: true })
    expect(verdict).toMatchObject({ kept: true, lost: 0, evidence: [], doubts: [] })
    expect(outcomes).not.toContain('linked')
    const problems = logEntries(cluster.log).filter(
      ({ level, msg }) => level >= 50 || msg === 'inter-node request denied',
    )
    expect(problems).toEqual([])
  },
)

/** Clients need SCRAM and ACLs, but the links have no authentication and bind every interface. */
function openLinks(cluster: SecuredCluster, nodeId: number) {
  const { port, nodePort } = cluster.portsOf(nodeId)
  return {
    listeners: `SASL_SSL://${host}:${port},INNER://${host}:0,CONTROLLER://:${nodePort}`,
    'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,INNER:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'INNER',
  }
}

test.skipIf(!hasRelease('0a70170'))(
  'a cluster of 0a70170 with open links beside ACLs is upgraded node by node, and then rejects outsiders',
  { timeout: 300_000 },
  async () => {
    const oldMain = await extractRelease('0a70170', scratchForOpenLinks)
    const { cluster } = await startCluster('open', [1, 2, 3], oldMain, openLinks)
    const unchanged = loadConfig({
      overrides: { ...cluster.settingsOf(1), ...openLinks(cluster, 1) },
    })
    await expect(checkStartup(unchanged, 'a file')).rejects.toThrow('node.link.security=accept')
    for (const mode of ['accept', 'require']) {
      for (const id of cluster.nodeIds) {
        await cluster.stop(id)
        cluster.start(id, cliMain, {
          ...openLinks(cluster, id),
          ...secret,
          'node.link.security': mode,
        })
        await cluster.whenHealed()
      }
    }
    await expectAll(await outsider(cluster), 'rejected')
  },
)

test(
  'voters with different SCRAM users elect a leader after all were down',
  { timeout: 180_000 },
  async () => {
    const { cluster } = await startCluster('cold', [1, 2], cliMain)
    await cluster.kill()
    cluster.start(1, cliMain, brokerUser('old'))
    cluster.start(2, cliMain, brokerUser('new'))
    await cluster.whenHealed()
    for (const { controllerId } of await cluster.statuses()) expect(controllerId).toBeGreaterThan(0)
  },
)
