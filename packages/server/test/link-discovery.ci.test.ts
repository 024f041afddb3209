import { once } from 'node:events'
import { createServer } from 'node:net'
import { loadConfig } from '@trimaran/config/server-config'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { closePeers } from '@trimaran/test-support/transport/peers'
import { configOf, dial, node } from '@trimaran/test-support/transport/secured-peers'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { systemRandom } from '@trimaran/runtime/random'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { requireClosedDoors } from '../src/exposure/decide.ts'
import { discoverCluster } from '@trimaran/zookeeper-discovery/discovery'
import { Ensemble } from '@trimaran/zookeeper-discovery/ensemble'
import { findCluster } from '@trimaran/zookeeper-discovery/first-start'

afterEach(closePeers)

const directory = scratchDirectory()

const secret = { 'node.link.secret': 'a secret of all nodes' }

test('a broker with a new disk adopts a cluster id only from an authenticated peer', async () => {
  const free = createServer().listen(0, '127.0.0.1')
  await once(free, 'listening')
  const address = { host: '127.0.0.1', port: free.address().port }
  await new Promise(resolve => free.close(resolve))
  const found = findCluster({
    discovery: { timeoutMs: 60_000, multiBrokerHint: 'the id 2' },
    ensemble: {
      updateRoster: async () => ({ unavailable: { zookeeper: 'expected', reason: 'silent' } }),
    },
    self: { nodeId: 2, ...address },
    listen: address,
    authenticator: await openLinkAuthenticator(configOf(2, secret), () => {}),
    logEvent: () => {},
    reportWait: () => {},
  })
  const [theirs, ours] = ['AAAAAAAAAAAAAAAAAAAAAQ', '4L6g3nShT-eMCtK--X86sw']
  expect(await dial(await node(1, {}, { clusterId: theirs }), { nodeId: 2, ...address })).toMatch(
    /connected in plaintext/,
  )
  const member = await node(1, secret, { clusterId: ours })
  member.links.suggestAddresses([{ nodeId: 2, ...address }])
  expect(await found).toMatchObject({ role: 'joiner', clusterId: ours })
})

test('a secured broker without link credentials may bootstrap a cluster, but not join one', async () => {
  const config = loadConfig({
    overrides: {
      'zookeeper.connect': '127.0.0.1:1',
      listeners: 'SASL_PLAINTEXT://:0,PLAINTEXT://:0',
      'node.listener': `0.0.0.0:${await allocatePorts()}`,
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'log.dirs': directory,
    },
  })
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(Ensemble.prototype, 'countKafkaBrokers').mockResolvedValue(0)
  const discoverAs = (role: string) => {
    const joinResult = { role, nodeId: 1002, clusterId: '4L6g3nShT-eMCtK--X86sw', brokerCount: 2 }
    const step = { kind: 'start', joinResult }
    vi.spyOn(Ensemble.prototype, 'updateRoster').mockResolvedValue({ step })
    const stored = { isNew: true, role: null, nodeId: null, clusterId: null }
    const ports = {
      random: systemRandom(),
      logEvent: () => {},
      reportWait: () => {},
      requireClosedDoors,
    }
    return discoverCluster(config, config.discovery, stored, ports)
  }
  expect(await discoverAs('founder')).toMatchObject({ role: 'founder' })
  await expect(discoverAs('joiner')).rejects.toThrow('the same node.link.secret')
})
