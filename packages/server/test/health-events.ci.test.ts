import { expect, test } from 'vitest'
import { healthEvents } from '../src/health/health-events.ts'

test('/status?events omits the values of unrelated configs', () => {
  const changes = [{ key: 'ssl.keystore.location' }, { key: 'retention.ms' }]
  const events = () => [
    { kind: 'config.overridden', facts: { key: 'ssl.keystore.location', configured: '/keys' } },
    { kind: 'config.changed', facts: { changes } },
  ]
  expect(healthEvents({ events })).toMatchObject([{ facts: { changes: [changes[1]] } }])
})
