import { Prng } from '@trimaran/common'
import { loadConfig } from '@trimaran/config/server-config'
import { systemClock } from '@trimaran/runtime/clock'
import { createHashing } from '@trimaran/runtime/hashing'
import { apis, encodeRequest } from '@trimaran/protocol'
import { echo, listening, text } from '@trimaran/test-support/listener/listening'
import { expect, test, vi } from 'vitest'
import { SaslListeners } from '../src/authentication/sasl-listeners.ts'

const users =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="x" user_a="x";'
const config = loadConfig({
  overrides: {
    listeners: 'OUT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'OUT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.out.plain.sasl.jaas.config': users,
    'listener.name.controller.plain.sasl.jaas.config': users,
    // The timeout includes this delay twice.
    'connection.failed.authentication.delay.ms': '20',
  },
})

test('a connection that does not authenticate is closed after 10 s, even if it keeps sending (bound: authentication time)', async () => {
  let nowMs = 0
  const sasl = await SaslListeners.open({ config, clock: systemClock, logEvent: () => {} })
  const { dial, listener } = await listening(
    echo,
    {},
    {
      listeners: [{ name: 'OUT', host: '127.0.0.1', port: 0 }],
      securityProtocols: config.securityProtocols,
      sasl,
      clock: { monotonicMs: () => nowMs },
    },
  )
  const [idle, talking] = [dial(), dial()]
  await expect.poll(() => listener.connectionCount).toBe(2)
  nowMs = 10_000
  talking.send(text('a'))
  await talking.receive(5)
  nowMs = 10_100
  await Promise.all([idle.ended, talking.ended])
})

test('a revocation drops the acks=0 requests that remain after a reset', async () => {
  const sasl = await SaslListeners.open({ config, clock: systemClock, logEvent: () => {} })
  const revocations = new Set()
  vi.spyOn(sasl.credentials, 'watchConnection').mockImplementation((_credential, revoke) => {
    revocations.add(revoke)
    return () => revocations.delete(revoke)
  })
  const services = { clock: systemClock, hashing: createHashing(new Prng(1)) }
  const responses = []
  let context
  const { dial, listener } = await listening(
    async connection => {
      context = connection
      if (connection.principal !== null) return new Promise(resolve => responses.push(resolve))
      vi.spyOn(connection.sasl, 'credential', 'get').mockReturnValue({ kind: 'scram' })
      await connection.sasl.handshake('PLAIN', 0, services)
      return connection.sasl.authenticateRaw(Buffer.from('\0a\0x'), services)
    },
    {},
    {
      listeners: [{ name: 'OUT', host: '127.0.0.1', port: 0 }],
      securityProtocols: config.securityProtocols,
      sasl,
      loopUtilization: () => 0,
    },
  )
  const header = { correlationId: 1, clientId: 'test' }
  const body = { transactionalId: null, acks: 0, timeoutMs: 1000, topicData: [] }
  const produce = Buffer.concat(encodeRequest(apis.produce, 7, header, body))
  const client = dial()
  client.send(Buffer.concat([text('login'), ...Array.from({ length: 100 }, () => produce)]))
  await expect.poll(() => responses.length).toBe(21)
  client.socket.resetAndDestroy()
  await expect.poll(() => context.closed).toBe(true)
  expect([revocations.size, listener.connectionCount]).toEqual([1, 1])
  for (const revoke of revocations) revoke()
  for (const respond of responses) respond(null)
  await expect.poll(() => revocations.size).toBe(0)
  expect([responses.length, listener.connectionCount, listener.requestBytes]).toEqual([21, 0, 0])
})
