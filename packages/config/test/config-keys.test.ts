import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  brokerConfigs,
  effectiveTopicConfig,
  emptyImage,
  groupConfigs,
  resolveGroupSettings,
  groupSettingsWarnings,
  trimaranConfigs,
  topicConfigs,
} from '@trimaran/metadata'
import { classifyIneffectiveKey } from '../src/keys/ineffective-keys.ts'
import { loadConfig } from '../src/server-config.ts'

const load = overrides => loadConfig({ overrides })
const keys = [...brokerConfigs.keys(), ...trimaranConfigs.keys()]

/** Most group keys are built by concatenation, so they do not appear literally in the source. */
function keysReadByGroups(): Set<string> {
  const read = new Set<string>()
  const properties = { get: (key: string) => void read.add(key) }
  const own = new Map([...groupConfigs].map(([name, { defaultValue }]) => [name, defaultValue]))
  resolveGroupSettings({ configs: new Map([['group:g', own]]) }, properties, 'g')
  groupSettingsWarnings(properties)
  return read
}

test('every key is read by a part of the node, or is on the list of those without effect', () => {
  const packages = join(import.meta.dirname, '../..')
  // Tools and samples write keys, and tables list them. Neither gives a key an effect.
  const sources = globSync(
    '{broker,replication,controller,coordinator,metadata,security,runtime,storage,config,listener,transport,server}/src/**/*.ts',
    {
      cwd: packages,
    },
  )
    // A cordon counts only if it is set in the running cluster, so its key is inert in a node's
    // properties.
    .filter(
      path =>
        !/(?:-table|ineffective-keys|ignored-security|topic-config|empty-values|cordon)\.ts$/.test(
          path,
        ),
    )
    .map(path => readFileSync(join(packages, path), 'utf8'))
    .join()
  const topicKeysRead = [...topicConfigs.values()].filter(({ name }) => {
    const property = name.replace(/\.(?<letter>.)/g, (_dot, letter) => letter.toUpperCase())
    return new RegExp(`${property}\\b`).test(sources)
  })
  const readByTopics = new Set(topicKeysRead.flatMap(({ brokerSynonyms }) => brokerSynonyms))
  const readByGroups = keysReadByGroups()
  const isRead = key =>
    sources.includes(`'${key}'`) || readByTopics.has(key) || readByGroups.has(key)
  expect(keys.filter(key => !isRead(key) && classifyIneffectiveKey(key) === null)).toEqual([])
  expect(keys.filter(key => isRead(key) && classifyIneffectiveKey(key) !== null)).toEqual([])
})

test.each([
  'producer.acks',
  'confluent.support.metrics.enable',
  'listener.name.outside.max.connections.per.ip',
  'log.initial.task.delay.ms',
])('%s is in none of the lists above, and is reported at startup', key => {
  expect(JSON.stringify(load({ [key]: '1' }).notices)).toContain(`"${key}"`)
})

test.each([
  ['group.share.assignors', 'com.example.Mine'],
  ['group.coordinator.rebalance.protocols', 'consumer'],
])('%s=%s is adjusted with a warning', (key, value) => {
  expect(load({ [key]: value }).notices).toMatchObject([
    { level: 'warn', fields: { problem: expect.stringContaining(key) } },
  ])
})

test('an empty value is kept as a value, or named in a warning, and topics keep their defaults', () => {
  for (const key of keys.filter(each => !/^log\.dirs?$/.test(each))) {
    const { properties, notices } = load({ [key]: '' })
    const isNamed = notices.some(
      ({ message, fields }) => /cannot be empty/.test(message) && fields.keys.includes(key),
    )
    expect([key, isNamed]).toEqual([key, properties.get(key) !== ''])
    expect(effectiveTopicConfig(emptyImage, properties, 'orders').retentionMs).toBe(604_800_000)
  }
})

test.each(['advertised.host.name', 'advertised.port', 'port', 'metadata.log.dir', 'cluster.id'])(
  'an empty %s changes nothing',
  key => {
    expect({ ...load({ [key]: ' ' }), notices: [] }).toEqual(load({}))
  },
)

test('an empty log.cleanup.policy neither deletes nor compacts, and logs a warning', () => {
  const { properties, notices } = loadConfig({ file: 'log.cleanup.policy=' })
  expect(effectiveTopicConfig(emptyImage, properties, 'orders').cleanupPolicy).toEqual([])
  expect(notices).toMatchObject([{ level: 'warn', message: expect.stringContaining('forever') }])
})

test.each([
  ['topic:orders', 'cleanup.policy'],
  ['broker:', 'log.cleanup.policy'],
  ['broker:1', 'log.cleanup.policy'],
])('an empty policy that is set for %s wins over the file', (resource, key) => {
  const image = { configs: new Map([[resource, new Map([[key, '']])]]) }
  const { properties } = load({ 'log.cleanup.policy': 'delete' })
  expect(effectiveTopicConfig(image, properties, 'orders', 1).cleanupPolicy).toEqual([])
})
