import { expect, test } from 'vitest'
import { builtInDefault, dynamicKeysProblem } from '../src/keys/dynamic-keys.ts'

test.for([
  ['broker', 'retention.ms', 'Its broker equivalent is log.retention.ms.'],
  ['broker', 'remote.storage.enable', 'Set it on each topic.'],
  ['broker', 'log.retension.ms', 'Did you mean log.retention.ms?'],
  ['broker', 'retension.ms', 'Did you mean log.retention.ms?'],
  ['broker', 'Log.Retention.Ms ', 'Did you mean log.retention.ms?'],
  ['broker', 'x', 'Unknown broker config "x".'],
  ['topic', 'log.retention.ms', 'Did you mean retention.ms?'],
  ['topic', 'retension.ms', 'Did you mean retention.ms?'],
] as const)('the %s key "%s" is rejected', ([resourceType, key, advice]) => {
  expect(dynamicKeysProblem(resourceType, ['min.insync.replicas', key])).toContain(advice)
})

test('keys with a listener prefix, and keys that are only dynamic, are known', () => {
  const keys = ['listener.name.outside.ssl.keystore.location', 'leader.replication.throttled.rate']
  expect(dynamicKeysProblem('broker', keys)).toBeNull()
})

test('a default that is defined in hours applies to the key in milliseconds', () => {
  expect(builtInDefault('log.retention.ms')).toBe('604800000')
  expect(builtInDefault('log.roll.ms')).toBe('604800000')
  expect(builtInDefault('x')).toBeUndefined()
})
