import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { apis, encodeRequest } from '@trimaran/protocol'
import { collectGarbage } from '@trimaran/test-support/collect-garbage'
import { listening } from '@trimaran/test-support/listener/listening'
import { ProduceRound } from '../src/produce-round.ts'

test('one producer never waits, and neither do several that send rarely', () => {
  const round = new ProduceRound()
  const [first, second] = [() => {}, () => {}]
  expect([0, 0, 0].map(nowMs => round.join(first, nowMs))).toEqual([false, false, false])
  expect([round.join(second, 1), round.join(first, 2)]).toEqual([false, false])
})

test('simultaneous requests are handled together and in order, until one comes alone', async () => {
  const round = new ProduceRound()
  const handled = []
  const [a, b, c] = ['a', 'b', 'c'].map(name => () => handled.push(name))
  expect([a, b, c].map(handle => round.join(handle, 0))).toEqual([false, true, true])
  expect(handled).toEqual([])
  await setImmediate()
  expect(handled).toEqual(['b', 'c'])
  expect(round.join(a, 10)).toBe(true)
  await setImmediate()
  expect(round.join(a, 20)).toBe(false)
})

function produce(correlationId) {
  const body = { transactionalId: null, acks: 0, timeoutMs: 1000, topicData: [] }
  return Buffer.concat(encodeRequest(apis.produce, 7, { correlationId, clientId: 'test' }, body))
}

/** The clock stands still, so the requests of different connections always form a round. */
async function listenInRounds() {
  const handled = []
  const contexts = []
  const handle = (context, frame) => {
    handled.push(frame.readInt32BE(4))
    contexts.push(new WeakRef(context))
    return Promise.resolve(null)
  }
  const machine = { loopUtilization: () => 0, clock: { monotonicMs: () => 0 } }
  const { listener, dial } = await listening(handle, {}, machine)
  const send = async (client, correlationId) => {
    client.send(produce(correlationId))
    while (!handled.includes(correlationId)) await setImmediate()
  }
  return { listener, dial, send, handled, contexts }
}

test.for(['end', 'resetAndDestroy'])('a request in a round is handled after %s', async leave => {
  const { listener, dial, send, handled } = await listenInRounds()
  const [leaving, other] = [dial(), dial()]
  await send(leaving, 0)
  await send(other, 1)
  leaving.send(produce(2))
  leaving.socket[leave]()
  await expect.poll(() => listener.connectionCount).toBe(1)
  expect([handled, listener.requestBytes]).toEqual([[0, 1, 2], 0])
})

test('the round does not retain a closed connection', async () => {
  const { listener, dial, send, contexts } = await listenInRounds()
  const client = dial()
  await send(client, 0)
  client.socket.destroy()
  await expect.poll(() => listener.connectionCount).toBe(0)
  await collectGarbage()
  expect(contexts[0].deref() === undefined).toBe(true)
})
