import { expect, test } from 'vitest'
import type { NodeId } from '@trimaran/common'
import { LinkFaults } from '../src/cluster/link-faults.ts'
import { PauseGate } from '../src/cluster/pause-gate.ts'
import type { PeerLinks, PeerReceiver } from '@trimaran/transport/rpc/peer-links'

/** Links two nodes with synchronous frame delivery. The test supplies the connection events. */
function pair() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs, wakeAt: () => () => {} }
  const faults = new LinkFaults(clock)
  const receivers = new Map<NodeId, PeerReceiver>()
  const heard: string[] = []
  const end = (nodeId: NodeId) => {
    const gate = new PauseGate()
    const realStatus = { nodeId: 3 - nodeId, state: 'connected', outageMs: 0 }
    const plain: PeerLinks = {
      statuses: () => [realStatus],
      send: (to, frame) => {
        receivers.get(to)?.frame(nodeId, Buffer.concat(frame))
        return true
      },
      learn: () => {},
      start: receiver => void receivers.set(nodeId, receiver),
    }
    const links = faults.wrap(nodeId, plain, gate)
    links.start({
      frame: (from, frame) => heard.push(`${from} says ${Buffer.from(frame).toString()}`),
      gone: peer => heard.push(`${nodeId}: ${peer} is gone`),
      reachable: peer => heard.push(`${nodeId}: ${peer} is reachable`),
    })
    const say = (to: NodeId, text: string) => links.send(to, [Buffer.from(text)])
    return { gate, say, realStatus, status: () => links.statuses()[0] }
  }
  const take = (): string[] => heard.splice(0)
  return {
    faults,
    clock,
    take,
    one: end(1),
    two: end(2),
    receiver: (at: NodeId) => receivers.get(at),
  }
}

test('a partition is directional, and frames sent across it are accepted and dropped', () => {
  const { faults, take, one, two } = pair()
  faults.block(1, 2)
  expect(one.say(2, 'hello')).toBe(true)
  expect(two.say(1, 'anybody?')).toBe(true)
  expect(take()).toEqual(['2 says anybody?'])
  faults.heal()
  one.say(2, 'again')
  expect(take()).toEqual(['1 says again'])
})

test('a partition hides a broken link, and heal reports it and the links that lost frames', () => {
  const { faults, take, receiver } = pair()
  receiver(1)?.reachable(2)
  receiver(2)?.reachable(1)
  take()
  faults.block(2, 1)
  receiver(1)?.gone(2)
  receiver(2)?.gone(1)
  expect(take()).toEqual(['2: 1 is gone'])
  receiver(2)?.reachable(1)
  expect(take()).toEqual([])
  faults.heal()
  expect(take().toSorted()).toEqual(['1: 2 is gone', '2: 1 is reachable'])
  receiver(1)?.reachable(2)
  take()
  faults.block(1, 2)
  faults.heal()
  expect(take().toSorted()).toEqual(['1: 2 is reachable', '2: 1 is reachable'])
})

test('a paused node receives and sends its frames in order when it is resumed', () => {
  const { faults, take, one, two, receiver } = pair()
  receiver(2)?.reachable(1)
  take()
  one.gate.pause()
  two.say(1, 'first')
  one.say(2, 'late')
  two.say(1, 'second')
  receiver(2)?.reachable(1)
  expect(take()).toEqual([])
  one.gate.resume()
  faults.onResumed(1)
  expect(take()).toEqual(['2 says first', '1 says late', '2 says second', '2: 1 is reachable'])
})

test('the bytes buffered for a paused node are bounded', () => {
  const { take, one, two } = pair()
  one.gate.pause()
  const mebibyte = 'x'.repeat(1024 * 1024)
  for (let sent = 0; sent < 100; sent++) two.say(1, mebibyte)
  one.gate.resume()
  expect(take()).toHaveLength(64)
  two.say(1, 'and on')
  expect(take()).toEqual(['2 says and on'])
})

test('a write is in flight until it is durable, and a paused node gets the callback on resume', () => {
  const gate = new PauseGate()
  const durable: (() => void)[] = []
  const store = gate.wrapStore({ write: (_write, done) => void durable.push(done) })
  const heard: string[] = []
  store.write({}, () => heard.push('first'))
  store.write({}, () => heard.push('second'))
  expect(gate.writesInFlight).toBe(2)
  durable.shift()?.()
  expect([gate.writesInFlight, heard]).toEqual([1, ['first']])
  gate.pause()
  durable.shift()?.()
  expect([gate.writesInFlight, heard]).toEqual([0, ['first']])
  gate.resume()
  expect(heard).toEqual(['first', 'second'])
})

test.for([
  ['a partition', ({ faults }) => faults.block(2, 1), ({ faults }) => faults.heal()],
  ['a one-way partition', ({ faults }) => faults.block(1, 2), ({ faults }) => faults.heal()],
  ['a pause', ({ faults }) => faults.onPaused(2), ({ faults }) => faults.onResumed(2)],
  [
    'an undetected crash',
    ({ faults }) => faults.hideCrash(2, 9000),
    ({ faults }) => faults.revealCrash(2),
  ],
])('a link is unresponsive after two keepalive intervals of %s', ([, start, end]) => {
  const links = pair()
  const { clock, one } = links
  start(links)
  clock.nowMs += 1999
  expect(one.status()).toMatchObject({ state: 'connected', outageMs: 0 })
  // Repeating a fault does not restart its outage.
  if (links.faults.blockedLinks.length > 0) start(links)
  clock.nowMs += 501
  expect(one.status()).toMatchObject({ state: 'unresponsive', outageMs: 2500 })
  end(links)
  expect(one.status()).toMatchObject({ state: 'connected', outageMs: 0 })
})

test('a broken link is reported as disconnected only once the node can observe that', () => {
  const { faults, one, receiver } = pair()
  faults.hideCrash(2, 9000)
  Object.assign(one.realStatus, { state: 'disconnected', outageMs: 7 })
  receiver(1)?.gone(2)
  expect(one.status()).toMatchObject({ state: 'connected', outageMs: 0 })
  faults.revealCrash(2)
  faults.block(2, 1)
  expect(one.status()).toMatchObject({ state: 'disconnected', outageMs: 7 })
})
