import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'

const load = file => loadConfig({ file })

test.each([
  ['retention.ms=-1', 'log.retention.ms=-1'],
  ['log.retention.hours=168\nretention.ms=2592000000', 'log.retention.ms=2592000000'],
  ['log.retention.hour=720', 'log.retention.ms=2592000000'],
  ['log.retension.hours=-1', 'log.retention.ms=-1'],
  ['log.retention.days=30', 'log.retention.ms=2592000000'],
  ['logRetentionMins=43200', 'log.retention.ms=2592000000'],
  ['log.retention.minutes=5\nlog.retention.seconds=600', 'log.retention.ms=600000'],
  ['offset.retention.minutes=43200', 'offsets.retention.minutes=43200'],
  ['offsets.retention.days=30', 'offsets.retention.minutes=43200'],
  ['cleanup.policy=compact', 'log.cleanup.policy=compact'],
  ['log.cleaner.policy=compact', 'log.cleanup.policy=compact'],
])('%j prevents startup, and is only a warning next to %s', (file, correction) => {
  expect(() => load(file)).toThrow(`replace it with ${correction},`)
  expect(load(`${file}\n${correction}`).notices).toMatchObject([
    { message: 'unknown configuration key ignored' },
  ])
})

test('the retention of the environment is checked too', () => {
  const environment = { KAFKA_LOG_RETENTION_DAYS: '30' }
  expect(() => loadConfig({ environment })).toThrow('log.retention.days is not a valid key')
})

test.each([
  'retention.ms=604800000',
  'log.retention.days=1',
  'log.retention.hours=-1\nlog.retention.days=30',
  'retention.ms=forever',
  'retention.ms=',
  'cleanup.policy=compact,delete',
  'delete.retention.ms=2592000000',
  'local.retention.ms=-1',
  'confluent.metrics.reporter.topic.retention.ms=-1',
  'offsets.retention.hours=1',
])('%j deletes nothing that the user asked to keep, and does not prevent startup', file => {
  expect(() => load(file)).not.toThrow()
})
