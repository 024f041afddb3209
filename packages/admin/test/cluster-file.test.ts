import { readFileSync } from 'node:fs'
import { UsageError } from '@trimaran/common/tool'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { planAccess } from '../src/declarative/access.ts'
import { formatClusterFile, toClusterFile } from '../src/declarative/export.ts'
import { buildJsonSchema } from '../src/declarative/json-schema.ts'
import { planTopics } from '../src/declarative/topics.ts'
import { parseClusterFile } from '../src/declarative/yaml-file.ts'
import { aclText } from '../src/security/acl-text.ts'

const parse = (text: string) => parseClusterFile('f.yaml', text).desired
const withRule = (rule: string, user = 'shop') => `users:\n  ${user}:\n    acls:\n      - ${rule}\n`
const everything = { acl: () => true, quota: () => true, user: () => true }

describe('parsing', () => {
  test('a rule stands for one ACL per resource, supported operation and host', () => {
    const rule = "{ allow: [Read, WRITE], topic: 'a-*', group: 007, host: [10.0.0.1, '::1'] }"
    expect(parse(withRule(rule)).acls.map(aclText)).toEqual(
      ['read on topic a-*', 'write on topic a-*', 'read on group 007'].flatMap(each => [
        `allow User:shop ${each} from 10.0.0.1`,
        `allow User:shop ${each} from ::1`,
      ]),
    )
  })

  test('config values are kept as they were written', () => {
    const config = '{ a: 9223372036854775807, b: 0.50, c: 010, d: "", f: no }'
    expect(
      Object.fromEntries(parse(`topics: { t: { config: ${config} } }`).topics[0].configs),
    ).toEqual({ a: '9223372036854775807', b: '0.50', c: '010', d: '', f: 'no' })
  })

  test('names of JavaScript properties are ordinary names', () => {
    const { topics } = parse('topics:\n  prototype:\n  constructor:\n  __proto__:\n')
    expect(topics.map(each => each.name)).toEqual(['prototype', 'constructor', '__proto__'])
  })

  test('empty sections, CRLF, quoted numbers and merge keys are accepted', () => {
    const text = `scope:\nusers:\nquotas:\ntopics:\n  a: &usual { partitions: '3', replicationFactor: 2 }\n  b: { <<: *usual, partitions: 4, config: }\n`
    expect(parse(text.replaceAll('\n', '\r\n')).topics).toEqual([
      { name: 'a', partitions: 3, replicationFactor: 2, configs: [] },
      { name: 'b', partitions: 4, replicationFactor: 2, configs: [] },
    ])
  })

  test.each([
    ['# nothing\n', /^f.yaml:1: The file is empty/],
    ['topics:\n  a:\n---\ntopics:\n', /:3: .*single YAML document/],
    ['topics:\n  a:\n  b:\n  a:\n', /:4: The key "a" is listed twice/],
    ['topics:\n  a:\n    partition: 3\n', /:3: topics.a.partition: is not a valid key/],
    ['topics:\n  a:\n    partitions: 1.000\n', /:3: .*whole number/],
    ['topics:\n  a:\n    config: { cleanup.policy: compact,delete }\n', /:3: .*has a comma/],
    ['topics:\n  a:\n    partitions:\u00a03\n    config:\n', /:3: .*non-breaking space/],
    ['topics:\n  a:\n    config:\n      retention.ms:\n', /:4: .*retention.ms: has no value/],
    [
      'users:\n  a:\n    principal: user:a\n    acls: [{ deny: read, topic: t }]',
      /:4: .*case-sensitive/,
    ],
    [
      'users:\n  a:\n    principal: Group:a\n    quotas: { producer_byte_rate: 1 }',
      /:4: .*Only a principal of the type User/,
    ],
    ['topics:\n  a b:\n', /:2: .*not a valid topic name/],
    ['topics:\n  - a\n', /:1: topics: must be a mapping/],
    ['topics:\n  a:\n    config:\n      cleanup.policy: [compact]\n', /:4: .*with commas/],
    ['scope:\n  topics: *\n', /:2: .*quotes/],
    ["scope:\n  topics: '*-eu'\n", /:2: .*only at the end/],
    ['a: &a [*a]\n', /:1: The file expands/],
    ['users:\n  a:\n  User:a:\n', /:3: .*listed twice/],
    ['users:\n  a:\n    password: hunter2\n', /^(?!.*hunter2).*:3: .*never the password/],
    [
      'users:\n  a:\n    password: { value: hunter2 }\n',
      /^(?!.*hunter2).*:3: .*never the password/,
    ],
    ['quotas:\n  - { ip: 10.0.0.1, producer_byte_rate: 1 }\n', /:2: .*supports only/],
    [withRule('allow:\n          - read\n          - raed\n        topic: a'), /:6: .*not "raed"/],
    [withRule('{ allow: read }'), /:4: .*needs a topic/],
    [withRule('{ topic: a }'), /:4: .*needs "allow" or "deny"/],
    [withRule('{ deny: write, group: g }'), /:4: .*A group supports/],
    [withRule("{ deny: read, topic: 'a,b' }"), /:4: .*no topic can have this name/],
    [withRule("{ deny: read, group: '*-eu' }"), /:4: .*exact: literal/],
    [withRule('{ deny: read, topic: a, host: db.example }'), /:4: .*not an IP address/],
    [withRule('{ deny: read, topic: a, host: 0.0.0.0 }'), /:4: .*no client has this address/],
    [withRule('{ deny: read, topic: a }', 'app-*'), /:4: .*names one user/],
    [withRule('{ deny: read, topic: a }', 'user:bob'), /:2: .*case-sensitive/],
  ])('%j is rejected with its line', (text, message) => {
    expect(() => parse(text)).toThrow(message)
  })

  test.each([...'!|>@%`*&]', '!!', '!a!', '!<', '| ', '"a" ', '"\\U', '[a] '])(
    'an error does not repeat an inline password that starts with %s',
    start => {
      for (const text of [`a:\n    password: ${start}Secr3t\n`, `a: { password: ${start}Secr3t }`])
        expect(() => parse(`users:\n  ${text}`)).toThrow(/^f.yaml:\d(?!.*Secr)/s)
    },
  )

  test('an ALLOW rule that is unlikely to match is kept, with a warning', () => {
    const { acls, warnings } = parse(withRule("{ allow: read, group: 'a,b', topic: 'a-*-b' }"))
    expect(acls).toHaveLength(2)
    expect(warnings).toMatchObject([
      { path: ['users', 'shop', 'acls', 0], message: expect.stringContaining('"a-*-b"') },
    ])
  })

  test('the quotas of a user belong to its principal', () => {
    const text = "users: { a: { principal: 'User:CN=a', quotas: { producer_byte_rate: 1 } } }"
    expect(parse(text).quotas.map(each => each.entity)).toEqual([{ user: 'CN=a' }])
  })

  test('a damaged file is accepted or rejected with a line, but never crashes the parser', async () => {
    const valid = `scope: { topics: 'a*' }\ntopics:\n  a: &x { partitions: 2, config: { k: v } }\n  b: *x\n${withRule('{ allow: [read], topic: a }')}`
    const insertion = fc.constantFrom(...'*&:-[]{}\n\t "\'!?|', '<<: ', '- ', 'null', '')
    const edits = fc.array(fc.tuple(fc.nat(valid.length), fc.nat(8), insertion), { maxLength: 3 })
    const property = fc.property(edits, all => {
      const text = all.reduce(
        (each, [at, cut, added]) => each.slice(0, at) + added + each.slice(at + cut),
        valid,
      )
      try {
        parse(text)
      } catch (error) {
        if (!(error instanceof UsageError && /^f\.yaml:\d+: /.test(error.message))) throw error
      }
    })
    await expect(fc.assert(property, { seed: 113, numRuns: 500 })).resolves.toBeUndefined()
  })
})

test('an exported file describes exactly the state that it was exported from', async () => {
  const name = fc.oneof(
    fc.constantFrom(
      'a',
      'a*',
      '*',
      'a,b',
      '007',
      '1',
      'true',
      'null',
      '<<',
      'User:a',
      'user:a',
      'Group:a',
      'prototype',
      'CN=a,O=b',
      ' a\n',
    ),
    fc.string({ minLength: 1, maxLength: 4 }),
  )
  const user = name.filter(each => each !== '*')
  const acl = fc
    .record({
      resourceType: fc.integer({ min: 2, max: 7 }),
      resourceName: name,
      patternType: fc.constantFrom(3, 4),
      principal: fc
        .tuple(fc.constantFrom('User:', 'User:', 'Group:'), name)
        .map(each => each.join('')),
      host: fc.constantFrom('*', '*', '10.0.0.0/8', '::1', 'db.example'),
      operation: fc.integer({ min: 2, max: 15 }),
      permissionType: fc.constantFrom(2, 3),
    })
    .map(each => (each.resourceType === 4 ? { ...each, resourceName: 'kafka-cluster' } : each))
  const entity = fc
    .record({ user: fc.option(user), 'client-id': fc.option(user) }, { requiredKeys: [] })
    .filter(each => Object.keys(each).length > 0)
  const value = fc.oneof(name, fc.constantFrom('', '1.0', 'True', '~', '-1', '9223372036854775807'))
  const state = fc.record({
    acls: fc.uniqueArray(acl, { selector: JSON.stringify }),
    quotas: fc.uniqueArray(
      fc.record({
        entity,
        values: fc.constantFrom({ producer_byte_rate: 1e15 }, { request_percentage: 0.5 }),
      }),
      { selector: each => JSON.stringify(each.entity) },
    ),
    users: fc.uniqueArray(
      fc.record({
        name: user,
        credentials: fc.subarray(
          [
            { mechanism: 'SCRAM-SHA-256', iterations: 8192 },
            { mechanism: 'SCRAM-SHA-512', iterations: 4096 },
          ],
          { minLength: 1 },
        ),
      }),
      { selector: each => each.name },
    ),
    topics: fc.uniqueArray(
      fc.record({
        name: fc.constantFrom('a', '007', '1', 'null', 'prototype', '1e3'),
        partitions: fc.constant(2),
        replicationFactor: fc.constant(3),
        overrides: value.map(each => new Map([['key', { value: each, configType: 2 }]])),
      }),
      { selector: each => each.name },
    ),
  })
  const property = fc.property(state, actual => {
    const { file } = toClusterFile(actual, ['topics'])
    for (const text of [formatClusterFile(file), JSON.stringify(file)]) {
      const desired = parse(text)
      expect(planAccess(desired, actual, everything)).toEqual([])
      const removable = { topic: () => true, config: () => true }
      expect(planTopics(desired.topics, actual.topics, removable)).toEqual({
        changes: [],
        conflicts: [],
      })
      expect(new Set(desired.users.flatMap(each => each.password?.env ?? [])).size).toBe(
        actual.users.length,
      )
    }
  })
  await fc.assert(property, { seed: 113, numRuns: 150 })
})

test('a sensitive value and the throttles of a reassignment are not exported', () => {
  const overrides = new Map([
    ['vendor.secret', { value: null, configType: 9 }],
    ['leader.replication.throttled.replicas', { value: '0:1', configType: 7 }],
  ])
  const topics = [{ name: 't', partitions: 1, replicationFactor: 1, overrides }]
  expect(toClusterFile({ topics, acls: [], quotas: [], users: [] }, []).file.topics).toEqual({
    t: { partitions: 1, replicationFactor: 1 },
  })
})

test('the Helm chart accepts the same topics, rules and user quotas as the JSON Schema', () => {
  const path = new URL('../../../deploy/helm/trimaran/values.schema.json', import.meta.url)
  const chart = JSON.parse(readFileSync(path, 'utf8')).definitions
  const present = schema => schema.anyOf[0]
  const keys = schema => Object.keys(schema.properties).toSorted()
  const { users, topics } = buildJsonSchema().properties
  const { acls, quotas } = present(present(users).additionalProperties).properties
  const rule = present(acls).items
  expect(keys(chart.acl)).toEqual(keys(rule))
  expect(chart.operation.enum.toSorted()).toEqual(present(rule.properties.allow).enum.toSorted())
  expect(keys(chart.user.properties.quotas)).toEqual(keys(present(quotas)))
  expect(keys(chart.topic)).toEqual(keys(present(present(topics).additionalProperties)))
})
