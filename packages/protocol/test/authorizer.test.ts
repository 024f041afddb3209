import { runToCompletion } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  aclOperations,
  aclPermissions,
  Authorizer,
  patternTypes,
  resourceTypes,
  type Acl,
} from '../src/index.ts'

/** Reads `allow read orders`; a name that ends in `…` is a prefix. */
function acl(text: string, more: Partial<Acl> = {}): Acl {
  const [permission, operation, name] = text.split(' ')
  return {
    resourceType: resourceTypes.topic,
    resourceName: name.replace('…', ''),
    patternType: name.endsWith('…') ? patternTypes.prefixed : patternTypes.literal,
    principal: 'User:alice',
    host: '*',
    operation: aclOperations[operation],
    permissionType: aclPermissions[permission],
    ...more,
  }
}

const closed = { superUsers: new Set(['User:admin']), allowsIfNoAclFound: false }
const open = { ...closed, allowsIfNoAclFound: true }

function question(text: string, more = {}) {
  const { principal, operation, resourceType, resourceName } = acl(`allow ${text}`)
  return { principal, host: '10.0.0.1', operation, resourceType, resourceName, ...more }
}

const authorizerOf = (acls: readonly string[], settings = closed) =>
  new Authorizer(
    acls.map(text => acl(text)),
    settings,
  )

test.for([
  [
    'a prefix applies although another sorts between it and the name (KAFKA-14265)',
    ['allow read f…', 'deny read fooa…'],
    'read foobar',
    true,
  ],
  [
    'a DENY on such a prefix applies, too (KAFKA-14265)',
    ['deny read f…', 'allow read fooa…', 'allow read foobar'],
    'read foobar',
    false,
  ],
  ['a prefix of one character applies (KAFKA-7702)', ['allow read a…'], 'read a', true],
  ['a literal is no prefix', ['allow read a'], 'read ab', false],
  ['a prefix does not apply to a shorter name', ['allow read ab…'], 'read a', false],
  ['the literal * applies to every name', ['allow read *'], 'read a', true],
  ['the prefix * is no wildcard', ['allow read *…'], 'read a', false],
  ['a DENY on * beats a literal ALLOW', ['allow read a', 'deny all *'], 'read a', false],
  [
    'a DENY behind a longer prefix beats its ALLOW',
    ['allow read ab…', 'deny read a…'],
    'read abc',
    false,
  ],
  ['DELETE implies DESCRIBE', ['allow delete a'], 'describe a', true],
  ['CREATE implies nothing', ['allow create a'], 'describe a', false],
  ['ALTER_CONFIGS implies DESCRIBE_CONFIGS', ['allow alterConfigs a'], 'describeConfigs a', true],
  ['a DENY of READ leaves DESCRIBE', ['allow all a', 'deny read a'], 'describe a', true],
  ['a DENY of DESCRIBE leaves READ', ['allow read a', 'deny describe a'], 'read a', true],
] as const)('%s', ([, acls, requested, isAllowed]) => {
  expect(authorizerOf(acls).decide(question(requested)).isAllowed).toBe(isAllowed)
  expect(authorizerOf(acls.toReversed()).decide(question(requested)).isAllowed).toBe(isAllowed)
})

test('ALL allows every operation (KAFKA-13697)', () => {
  const authorizer = authorizerOf(['allow all a'])
  const denied = Object.keys(aclOperations).filter(
    operation => !authorizer.decide(question(`${operation} a`)).isAllowed,
  )
  expect(denied).toEqual([])
})

test('a decision names its rule', () => {
  const acls = ['allow read a', 'deny write a…']
  const decide = (text: string, more = {}, settings = closed) =>
    authorizerOf(acls, settings).decide(question(text, more))
  expect(decide('describe a')).toEqual({ isAllowed: true, rule: 'acl', acl: acl(acls[0]) })
  expect(decide('write a')).toEqual({ isAllowed: false, rule: 'acl', acl: acl(acls[1]) })
  expect(decide('write a', { principal: 'User:admin' })).toEqual({
    isAllowed: true,
    rule: 'superUser',
  })
  expect(decide('read b')).toEqual({ isAllowed: false, rule: 'noAclFound' })
  expect(decide('read b', {}, open)).toEqual({ isAllowed: true, rule: 'noAclFound' })
  expect(decide('read a', { principal: 'User:bob' }, open)).toEqual({
    isAllowed: false,
    rule: 'noAclMatches',
  })
})

test.for([
  ['10.0.0.1', '::ffff:10.0.0.1', true],
  ['10.0.0.1', '10.0.0.10', false],
  ['0:0:0:0:0:0:0:1', '::1', true],
  ['::1', '::1', true],
  ['2001:0DB8:0:0:0:0:0:a', '2001:db8::a', true],
  ['fe80:0:0:0:0:0:0:1', 'fe80::1%eth0', true],
  ['1::', '::1', false],
] as const)('an ACL for the host %s and a client at %s: %s', ([host, client, isAllowed]) => {
  const authorizer = new Authorizer([acl('allow read a', { host })], closed)
  expect(authorizer.decide(question('read a', { host: client })).isAllowed).toBe(isAllowed)
})

test.for([
  [[], closed, false],
  [[], open, true],
  [['allow read *'], open, false],
  [['allow write a'], closed, true],
  [['deny write a'], closed, false],
  [['allow write a', 'deny write a'], closed, false],
  [['allow write ab', 'deny all a…'], closed, false],
  [['allow write a…', 'deny write a'], closed, true],
  [['allow write a…', 'deny write ab…'], closed, true],
  [['allow write a…', 'deny write *'], closed, false],
  [['allow write *', 'deny write a…'], closed, true],
] as const)('WRITE on any topic with %j and %j: %s', ([acls, settings, isAllowed]) => {
  expect(authorizerOf(acls, settings).allowsOnAny(question('write -'))).toBe(isAllowed)
})

test("a check for any topic reads no other principal's ACLs, and follows changes", () => {
  let readCount = 0
  const others = Array.from({ length: 1000 }, (_, index) =>
    Object.defineProperty(acl(`allow write t${index}`), 'principal', {
      get: () => (readCount++, 'User:bob'),
    }),
  )
  const before = new Authorizer(others, closed)
  readCount = 0
  expect([before.allowsOnAny(question('write -')), readCount]).toEqual([false, 0])
  for (const principal of ['User:alice', 'User:*']) {
    const own = acl('allow write a', { principal })
    const granted = runToCompletion(before.withChanges([own], []))
    const revoked = runToCompletion(granted.withChanges([], [own]))
    const decisions = [before, granted, revoked].map(each => each.allowsOnAny(question('write -')))
    expect(decisions).toEqual([false, true, false])
  }
})
