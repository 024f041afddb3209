/**
 * The inputs that the random ACL test sends to each route. A read-only route is covered
 * automatically if its fields have the usual names. For other routes, and for every action, the
 * test fails until an entry is added here.
 */
import type { Permission } from '@trimaran/console/permissions'
import type { Route } from '@trimaran/console/route'
import { common, shops, type Shop } from './marked-world.ts'

const usualValues = ({ topic, group }: Shop): Record<string, unknown> => ({
  topic,
  group,
  id: group,
  partition: 0,
  offset: 1,
  node: 1,
  cluster: 'any',
  type: 'KF',
  subject: common.subject,
  part: 'value',
  format: 'jsonl',
})

const treePaths = ({ topic }: Shop) => [
  '/',
  '/brokers/topics',
  `/brokers/topics/${topic}`,
  '/config/topics',
  `/config/topics/${topic}`,
  '/config/brokers/<default>',
  '/admin',
]

/** These are sent besides the usual values. */
const furtherInputs: Record<string, (shop: Shop) => object[]> = {
  group: ({ idleGroup }) => [{ id: idleGroup }],
  'acls/check': ({ topic }) => [
    { principal: 'anybody', resourceType: 'topic', resourceName: topic },
  ],
  settings: ({ topic }) => [
    { of: 'topic', name: topic },
    { of: 'node', name: '1' },
    { of: 'node', name: 'default' },
  ],
  metadata: shop => treePaths(shop).map(path => ({ path })),
  names: () => [{ search: '_' }],
  '/api/status/:cluster/:group/:type/groupSummary': ({ idleGroup }) => [
    { cluster: 'any', group: idleGroup, type: 'KF' },
  ],
}

function isRequired(field: Route['input'][string]): boolean {
  try {
    field.read(undefined, '')
    return false
  } catch {
    return true
  }
}

/**
 * Returns the input with only the fields that are required, and those with one more that names a
 * resource.
 */
export function generateInputs(path: string, { input }: Route): object[] {
  const all = shops.flatMap(shop => {
    const values = usualValues(shop)
    const required = Object.keys(input).filter(name => isRequired(input[name]!))
    const least = Object.fromEntries(required.map(name => [name, values[name]]))
    const more = ['topic', 'group', 'node'].filter(name => name in input)
    const usual = [least, ...more.map(name => ({ ...least, [name]: values[name] }))]
    return [
      ...(required.every(name => name in values) ? usual : []),
      ...(furtherInputs[path]?.(shop) ?? []),
    ]
  })
  return [...new Map(all.map(each => [JSON.stringify(each), each])).values()]
}

const altersCluster: Permission = ['alter', 'cluster']
const altersSettings: Permission = ['alterConfigs', 'cluster']
const acl = { permission: 'allow', resourceType: 'group', resourceName: 'unused' }
const entity = { 'client-id': common.quotaClient }

/**
 * An input, and the permissions that Kafka requires for that change. `oneOf` lists alternatives.
 */
type Sample = readonly [
  input: object,
  ...needs: (Permission | { readonly oneOf: readonly Permission[] })[],
]

export const actionSamples: Record<string, (shop: Shop) => Sample[]> = {
  'create-topic': () => [
    [
      { topic: 'new' },
      {
        oneOf: [
          ['create', 'topic', 'new'],
          ['create', 'cluster'],
        ],
      },
    ],
  ],
  'add-partitions': ({ topic }) => [
    [{ topics: [topic], partitions: 2 }, ['alter', 'topic', topic]],
  ],
  'delete-topic': ({ topic }) => [
    [
      { topic },
      {
        oneOf: [
          ['delete', 'topic', topic],
          ['delete', 'cluster'],
        ],
      },
    ],
  ],
  'change-settings': ({ topic }) => [
    [
      { of: 'topic', name: topic, settings: { 'retention.ms': '5' } },
      ['alterConfigs', 'topic', topic],
    ],
    [{ of: 'node', name: 'default', settings: { 'max.connections': '5000' } }, altersSettings],
  ],
  produce: ({ topic }) => [[{ topic, value: { text: 'new' } }, ['write', 'topic', topic]]],
  'produce-again': ({ topic }) => [
    [
      { topic: common.movingTopic, from: { topic, partition: 0, offset: 1 } },
      ['read', 'topic', topic],
      ['write', 'topic', common.movingTopic],
    ],
  ],
  'delete-records': ({ topic }) => [[{ topic, beforeOffset: 1 }, ['delete', 'topic', topic]]],
  'reset-group': ({ idleGroup: group, topic }) => [
    [{ group, topic, to: '1' }, ['read', 'group', group], ['read', 'topic', topic]],
  ],
  'delete-group': ({ idleGroup: group }) => [[{ group }, ['delete', 'group', group]]],
  'abort-transaction': ({ transactionalId: id }) => [[{ id }, ['write', 'transactionalId', id]]],
  'abort-hanging': ({ topic }) => [
    [
      { topic, partition: 0, startOffset: 0 },
      { oneOf: [altersCluster, ['clusterAction', 'cluster']] },
    ],
  ],
  'spread-topics': ({ topic }) => [[{ topics: [topic], replicationFactor: 2 }, altersCluster]],
  'move-partitions': ({ topic }) => [
    [{ moves: [{ topic, partition: 0, replicas: [1] }] }, altersCluster],
  ],
  'cancel-moves': () => [[{}, altersCluster]],
  'throttle-moves': () => [[{ throttle: 200 }, altersSettings]],
  'elect-preferred': () => [[{}, altersCluster]],
  'create-acl': () => [[{ ...acl, principal: 'new', operations: ['read'] }, altersCluster]],
  'delete-acl': () => [
    [{ ...acl, principal: `User:${common.aclHolder}`, operation: 'read' }, altersCluster],
  ],
  'set-user': () => [[{ name: 'new', password: 'new' }, altersCluster]],
  'delete-user': () => [[{ name: common.scramUser }, altersCluster]],
  'set-quotas': () => [[{ entity, values: { producer_byte_rate: 5 } }, altersSettings]],
  'delete-quotas': () => [[{ entity }, altersSettings]],
}
