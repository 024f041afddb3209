import { emptyImage, standardAuthorizer } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { loadConfig } from '../../config/src/server-config.ts'
import { offerInitialSecurity } from '../src/node/security/initial-security.ts'
import {
  lockdownWarnings,
  mayBeSecured,
  withLockdown,
} from '@trimaran/quorum-recovery/recovery-lockdown'

const mapOf = properties => new Map(Object.entries(properties))
const open = { listeners: 'PLAINTEXT://:9092' }
const authorizer = { 'authorizer.class.name': standardAuthorizer }

test.each([
  ['no configuration', {}, {}, true],
  ['an open broker', {}, open, false],
  ['only the configuration of a controller', {}, { ...open, 'process.roles': 'controller' }, true],
  ['an authorizer', {}, { ...open, ...authorizer }, true],
  ['SCRAM alone', {}, { ...open, 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' }, true],
  ['users in what is left of the log', { scramCredentials: mapOf({ bob: null }) }, open, true],
  ['brokers of a release without ACLs', { brokers: mapOf({ 1: null }) }, {}, false],
])('whether a recovery locks down a cluster with %s', (_, image, properties, expected) => {
  expect(mayBeSecured({ ...emptyImage, ...image }, mapOf(properties))).toBe(expected)
})

test('a lockdown can be repeated, and is reported only where it is enforced', () => {
  const image = withLockdown(withLockdown(emptyImage))
  expect(lockdownWarnings(image, mapOf(authorizer))).toHaveLength(1)
  expect(lockdownWarnings(image, mapOf(open))).toEqual([])
  expect(lockdownWarnings(emptyImage, mapOf(authorizer))).toEqual([])
})

test.each([
  ['User:admin', [['admin']]],
  ['User:CN=operator', [[]]],
  ['', []],
])('in a lockdown with super.users=%s the offers are %j', async (superUsers, expected) => {
  const addScram = ['admin', 'bob'].map(name => `SCRAM-SHA-256=[name=${name},password=x]`)
  const offers = []
  const request = async (_, { credentials }) => {
    offers.push(credentials.map(({ name }) => name))
    node.image = { ...node.image, initialized: ['acls', 'scramCredentials'] }
    return { errorCode: 0 }
  }
  const node = {
    image: withLockdown(emptyImage),
    controllerChannel: { request },
    whenImage: async () => {},
  }
  const { initialSecurity } = loadConfig({ addScram })
  await offerInitialSecurity(node, initialSecurity, () => {}, mapOf({ 'super.users': superUsers }))
  expect(offers).toEqual(expected)
})
