import { productVersion } from '@trimaran/common/tool'
import { closePeers, frame, peer } from '@trimaran/test-support/transport/peers'
import { afterEach, expect, onTestFinished, test } from 'vitest'
import { GrpcTransport } from '../src/grpc-transport.ts'
import { previousRelease } from '../src/peer-release.ts'
import { encodeEnvelope, tryDecodeHello } from '../src/rpc/envelope.ts'

afterEach(closePeers)

const host = '127.0.0.1'
const advice =
  /node 2 runs a release before 0\.7\.0.* node 1, .*to 0\.7\.0 first, or stop all nodes/

function helloOf(release: string, settingKeys: readonly string[] = ['num.partitions']) {
  const identity = { clusterId: 'cluster-a', nodeId: 2, toNodeId: 1, incarnationId: 'a', host }
  const numbers = { port: 1, linkNumber: 0, stripeNumber: 0, uptimeMs: 0 }
  const controllerSettings = settingKeys.map(key => ({ key, value: '' }))
  const rest = { authorizerDigest: '', copyDetection: null, controllerSettings, release }
  return encodeEnvelope({ kind: 'hello', hello: { ...identity, ...numbers, ...rest } })
}

async function openTransport(): Promise<GrpcTransport> {
  const transport = await GrpcTransport.load()
  onTestFinished(() => transport.close())
  return transport
}

/** Returns the node's Hello, or its reason for closing the link. */
async function dialWith(port: number, hello: readonly Uint8Array[]) {
  const link = (await openTransport()).dial(host, port)
  link.write(hello)
  link.write(frame(1))
  return new Promise(resolve => {
    link.onMessage(message => resolve(tryDecodeHello(message)))
    link.onClose(resolve)
  })
}

test('the oldest accepted release is the one before this', () => {
  const [major, minor] = productVersion.split('.').map(Number)
  expect(previousRelease).toBe(`${major}.${minor - 1}.0`)
})

test.for([
  ['0.7.0, which sends no release', helloOf('', ['leader.failover.balance.enable'])],
  ['this release', helloOf(productVersion)],
  ['0.10.0', helloOf('0.10.0')],
  ['1.0.0', helloOf('1.0.0')],
])('a peer of %s is accepted, and learns the release of the node', async ([, hello]) => {
  expect(await dialWith((await peer(1)).port, hello)).toMatchObject({
    release: productVersion,
    supportsMultiplexing: true,
    supportsRelayedRequests: true,
    supportsKeepalive: true,
  })
})

test.for(['', '0.6.9', 'unknown'])(
  'a peer of release "%s" that dials is rejected with advice',
  async release => {
    const node = await peer(1)
    expect(await dialWith(node.port, helloOf(release))).toMatch(advice)
    expect(node.seen).toEqual(['link refused'])
    expect(node.links.warnings()).toEqual([expect.stringMatching(advice)])
  },
)

test('an outdated peer is not dialed again at once, and can connect when it is upgraded', async () => {
  const [node, old] = [await peer(1), await openTransport()]
  let acceptedCount = 0
  const accept = link =>
    link.onMessage(() => {
      acceptedCount++
      link.write(helloOf(''))
      link.write(frame(1))
    })
  const port = await old.listen({ host, port: 0 }, { accept, logEvent() {} })
  node.links.learn({ nodeId: 2, host, port })
  node.links.ensureLink(2)
  for (let count = 0; count < 3; count++) await node.next('dial failed')
  expect(acceptedCount).toBe(1)
  expect(node.seen.filter(event => event !== 'dial failed')).toEqual(['link refused'])
  expect(node.links.warnings()).toEqual([expect.stringMatching(advice)])

  const upgraded = await peer(2)
  const linked = node.next('reachable 2')
  upgraded.links.learn({ nodeId: 1, host, port: node.port })
  upgraded.links.ensureLink(1)
  await linked
})
