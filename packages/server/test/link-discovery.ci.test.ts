import { once } from 'node:events'
import { createServer } from 'node:net'
import { closePeers } from '@trimaran/test-support/transport/peers'
import { configOf, dial, node } from '@trimaran/test-support/transport/secured-peers'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { afterEach, expect, test } from 'vitest'
import { findCluster } from '../src/zookeeper-discovery/first-start.ts'

afterEach(closePeers)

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
