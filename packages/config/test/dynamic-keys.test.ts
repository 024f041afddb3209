import { expect, test } from 'vitest'
import {
  brokerKeyProblems,
  builtInDefault,
  withTopicKeySuggestion,
} from '../src/keys/dynamic-keys.ts'

test.for([
  ['retention.ms', 'Its broker equivalent is log.retention.ms.'],
  ['remote.storage.enable', 'Set it on each topic.'],
  ['log.retension.ms', 'Did you mean log.retention.ms?'],
  ['retension.ms', 'Did you mean log.retention.ms?'],
  ['Log.Retention.Ms ', 'Did you mean log.retention.ms?'],
  ['x', 'Unknown broker config "x".'],
] as const)('the broker key "%s" is reported', ([key, advice]) => {
  expect(brokerKeyProblems(['min.insync.replicas', key])).toEqual([expect.stringContaining(advice)])
})

test.for([
  ['log.retention.ms', '. Did you mean retention.ms?'],
  ['retension.ms', '. Did you mean retention.ms?'],
  ['remote.storage.enable', ''],
  ['x', ''],
])('a rejection of the topic key "%s" gets the suggestion "%s"', ([key, suggestion]) => {
  const errorMessage = `Unknown topic config name: ${key}`
  expect(withTopicKeySuggestion({ errorMessage }).errorMessage).toBe(errorMessage + suggestion)
})

test('keys with a listener prefix, and keys that are only dynamic, are known', () => {
  const keys = ['listener.name.outside.ssl.keystore.location', 'leader.replication.throttled.rate']
  expect(brokerKeyProblems(keys)).toEqual([])
})

test('a default that is defined in hours applies to the key in milliseconds', () => {
  expect(builtInDefault('log.retention.ms')).toBe('604800000')
  expect(builtInDefault('log.roll.ms')).toBe('604800000')
  expect(builtInDefault('x')).toBeUndefined()
})
