import { configKey, emptyImage } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { findCause } from '../src/local-causes.ts'

const week = '604800000'
const orders = { topics: [{ name: 'orders' }] }
const created = { kind: 'topic.created', about: orders, facts: {} }
const change = (resource, about, key) => (from, to) => ({
  kind: 'config.changed',
  about,
  facts: { resource, changes: [{ key, from, to, isSecret: false }] },
})
const ofTopic = change('topic', orders, 'retention.ms')
const ofCluster = change('cluster', {}, 'log.retention.ms')
const ofBroker = id => change('broker', { nodes: [id] }, 'log.retention.ms')
const topicOverride = value => [configKey('topic', 'orders'), new Map([['retention.ms', value]])]
const clusterDefault = value => [configKey('broker', ''), new Map([['log.retention.ms', value]])]

/** Returns the cause of a deletion on node 1. Each item of `entries` is one metadata entry. */
function causeAfter(entries, { dynamic = [], properties = {}, reason = 'time' } = {}) {
  const events = entries.flatMap((entry, offset) =>
    [entry].flat().map((event, index) => ({ ...event, id: `m${offset}.${index}`, time: 0 })),
  )
  const image = { ...emptyImage, configs: new Map(dynamic) }
  const history = {
    nodeId: 1,
    time: 1000,
    configs: () => ({ image, staticConfig: new Map(Object.entries(properties)) }),
    find: (_stream, predicate) => events.findLast(predicate),
  }
  const deletion = { kind: 'segments.deleted', about: orders, facts: { reason } }
  return findCause(deletion, history)?.id ?? null
}

const oneHour = { properties: { 'log.retention.hours': '1' } }

test.each([
  ['the default, set explicitly', [ofTopic(null, week)]],
  ['the static default, set explicitly', [ofTopic(null, '3600000')], oneHour],
  ['the cluster default, set explicitly', [ofTopic(null, '9')], { dynamic: [clusterDefault('9')] }],
  ['the default, set for the cluster', [ofCluster(null, week)]],
  ['an override above the default', [ofTopic(null, '7200000')], oneHour],
  ['the removal of a lower override', [ofTopic('9', null)]],
  ['a default that the topic overrides', [ofCluster(null, '9')], { dynamic: [topicOverride('5')] }],
  ['the default of another broker', [ofBroker(2)(null, '9')]],
  ['the limit of a new topic', [[created, ofTopic(null, '9')]]],
  ['a default that is older than the topic', [ofCluster(null, '9'), created]],
  ['a limit that was raised again', [ofTopic(week, '9'), ofTopic('9', '10')]],
])('a deletion is not attributed to %s', (_, entries, options) => {
  expect(causeAfter(entries, options)).toBeNull()
})

test.each([
  ['an override below the default', [ofTopic(null, '9')]],
  ['the removal of a higher override', [ofTopic(week, null)], oneHour],
  ['the removal of an unlimited override', [ofTopic('-1', null)]],
  ['a lower cluster default', [ofCluster(null, '9')]],
  ['a lower default of this broker', [ofBroker(1)(null, '9')]],
  [
    'a first size limit',
    [change('topic', orders, 'retention.bytes')(null, '9')],
    { reason: 'size' },
  ],
  [
    'a lower limit before a change without effect',
    [ofTopic(null, '9'), ofCluster(null, '-1')],
    { dynamic: [topicOverride('9'), clusterDefault('-1')] },
  ],
])('a deletion is attributed to %s', (_, entries, options) => {
  expect(causeAfter([created, ...entries], options)).toBe('m1.0')
})
