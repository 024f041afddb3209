import { runToCompletion } from '@trimaran/common'
import { expect, test } from 'vitest'
import { selectHealthEvents } from '../src/health/health-events.ts'

test('/status?events omits the values of unrelated configs', () => {
  const changes = [{ key: 'ssl.keystore.location' }, { key: 'retention.ms' }]
  const events = () => [
    { kind: 'config.overridden', facts: { key: 'ssl.keystore.location', configured: '/keys' } },
    { kind: 'config.changed', facts: { changes } },
  ]
  expect(runToCompletion(selectHealthEvents(events()))).toMatchObject([
    { facts: { changes: [changes[1]] } },
  ])
})

test.each(['node.died', 'node.internalError'])('/status?events omits the error of %s', kind => {
  const events = () => [{ kind, facts: { code: 'Error', error: 'cannot open /keys' } }]
  expect(runToCompletion(selectHealthEvents(events()))).toMatchObject([
    { facts: { code: 'Error', error: null } },
  ])
})
