import { loadConfig } from '@trimaran/config/server-config'
import { systemClock } from '@trimaran/runtime/clock'
import { echo, listening, text } from '@trimaran/test-support/listener/listening'
import { expect, test } from 'vitest'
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
