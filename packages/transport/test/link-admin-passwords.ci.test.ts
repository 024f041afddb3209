/** Links between PLAINTEXT inter-node listeners, which use an administrator's PLAIN password. */
import {
  authorizer,
  dial,
  login,
  node,
  protocols,
} from '@trimaran/test-support/transport/secured-peers'
import { expect, test } from 'vitest'

const withUsers = (users: Record<string, string>, superUsers = 'User:admin;User:root') => ({
  ...protocols('PLAINTEXT', 'PLAINTEXT', 'SASL_PLAINTEXT'),
  ...login(null, users, 'client'),
  ...authorizer,
  'super.users': superUsers,
})
const users = { admin: 'a', root: 'r', shop: 's' }
const secret = { 'node.link.secret': 'a secret of all nodes' }
const migrating = { ...withUsers(users), ...secret, 'node.link.secret.fallback': 'true' }

test.for([
  ['the same file', withUsers(users)],
  ['other ordinary users', withUsers({ admin: 'a', root: 'r', billing: 'b' })],
  ["the first administrator's password changed", withUsers({ ...users, admin: 'new' })],
  ['one administrator fewer', withUsers({ root: 'r' })],
  ['a secret that is being rolled out', migrating],
] as const)('a node links to one with %s, whichever dials', async ([, settings]) => {
  expect(await dial(await node(1, withUsers(users)), await node(2, settings))).toBe('linked')
  expect(await dial(await node(2, settings), await node(1, withUsers(users)))).toBe('linked')
})

test.for([
  ['no credentials', {}, 'it connected in plaintext'],
  ["an ordinary user's password", withUsers({ shop: 's' }, 'User:shop'), 'is not a node user'],
  ['a wrong password', withUsers({ admin: 'guess' }), 'its password is wrong'],
] as const)('a node with %s is rejected', async ([, settings, reason]) => {
  expect(await dial(await node(4, settings), await node(1, withUsers(users)))).toContain(reason)
})

test('a node with the secret and its fallback links to one that has only the secret', async () => {
  const migrated = await node(2, { ...withUsers(users), ...secret })
  expect(await dial(await node(1, migrating), migrated)).toBe('linked')
})
