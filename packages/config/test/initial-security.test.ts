import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'
import { ClusterError } from '@trimaran/common'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseInitialAcls } from '../src/bootstrap/initial-acls.ts'
import {
  extractAddScramValues,
  formatCredential,
  formatCredentialForPassword,
  parseCredential,
  parseCredentials,
} from '../src/bootstrap/initial-users.ts'
import { isSafeToDisplay } from '../src/keys/known-keys.ts'
import { loadConfig } from '../src/server-config.ts'

const seeded = { seed: 37, numRuns: 300 }
const authorizer = {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}

function isPasswordOf({ mechanism, salt, iterations, storedKey, serverKey }, password) {
  const [hash, length] = mechanism === 1 ? ['sha256', 32] : ['sha512', 64]
  const keyOf = name =>
    createHmac(hash, pbkdf2Sync(password, salt, iterations, length, hash))
      .update(name)
      .digest()
  return (
    createHash(hash).update(keyOf('Client Key')).digest().equals(storedKey) &&
    keyOf('Server Key').equals(serverKey)
  )
}

function rejectionOf(parse) {
  try {
    parse()
    return null
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'BAD_CONFIG') return error.message
    throw error
  }
}

test('users come from the key, from the arguments of format, and from --add-scram', () => {
  const { credentials, acls } = loadConfig({
    environment: {
      ...authorizer,
      KAFKA_INITIAL_SCRAM_CREDENTIALS:
        'SCRAM-SHA-256=[name=a,password="x,y];z"]; SCRAM-SHA-512=[name=b,iterations=5000,password=p=\\"q]',
      KAFKA_INITIAL_ACLS: 'ALLOW User:a READ Group:g',
      STORAGE_FORMAT_ARGS: `--add-scram 'SCRAM-SHA-256=[name=c,password=ü ]c]' --standalone -S=SCRAM-SHA-256=[name="d",password="d"]`,
    },
    addScram: ['SCRAM-SHA-256=[name=e,password=e]'],
  }).initialSecurity
  expect(credentials.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd', 'e'])
  const passwords = ['x,y];z', 'p=\\"q', 'ü ]c', 'd', 'e']
  expect(passwords.filter((password, at) => !isPasswordOf(credentials[at], password))).toEqual([])
  expect(acls).toHaveLength(1)
})

test('bundles and status pages do not show the key with the users', () => {
  expect(['initial.scram.credentials', 'initial.acls'].map(isSafeToDisplay)).toEqual([false, true])
})

test('a salted password gives the keys of its password', () => {
  const salted = pbkdf2Sync('pencil', 'salt', 4096, 32, 'sha256').toString('base64')
  const credential = parseCredential(
    'x',
    `SCRAM-SHA-256=[name=a,salt="${btoa('salt')}",saltedpassword="${salted}"]`,
  )
  expect(isPasswordOf(credential, 'pencil')).toBe(true)
})

test('any password can be formatted as a credential, which does not contain the password', () => {
  const password = 'MARK",];\n SCRAM-SHA-256=['
  const text = formatCredentialForPassword('SCRAM-SHA-512', 'a,b="c"', password)
  const [credential] = parseCredentials('x', text)
  expect([credential.name, isPasswordOf(credential, password)]).toEqual(['a,b="c"', true])
  expect(formatCredential(credential)).toBe(text)
  expect(text).not.toContain('MARK')
})

test.each([
  ['MARK', 'write it as'],
  ['SCRAM-SHA-1=[name=a,password=MARK]', 'must be SCRAM-SHA-256 or SCRAM-SHA-512'],
  ['SCRAM-SHA-256=[name=a,password=MARK', 'write it as'],
  ['SCRAM-SHA-256=[password=MARK]', "'name' is missing"],
  ['SCRAM-SHA-256=[name=,password=MARK]', 'must not be empty'],
  ['SCRAM-SHA-256=[name=a]', 'specify exactly one of'],
  ['SCRAM-SHA-256=[name=a,password=]', 'is empty'],
  ['SCRAM-SHA-256=[name=a,password=x,MARK=y]', 'in double quotes'],
  ['SCRAM-SHA-256=[name=a,password=x,password=MARK]', 'twice'],
  ['SCRAM-SHA-256=[name=a,password=MARK,iterations=4095]', 'between 4096 and 16384'],
  ['SCRAM-SHA-256=[name=a,saltedpassword=MARK]', "'salt' is missing"],
  ['SCRAM-SHA-256=[name=a,salt=MARK,saltedpassword=MARK]', '32 bytes'],
  ['SCRAM-SHA-256=[name=a,salt=MARK!,password=x]', 'not base64'],
])('%s prevents startup with an error that has the key but not the password', (text, why) => {
  const message = rejectionOf(() =>
    loadConfig({ overrides: { 'initial.scram.credentials': text } }),
  )
  expect(message).toMatch(/^initial\.scram\.credentials, credential 1: /)
  expect(message).toContain(why)
  expect(message).not.toContain('MARK')
})

test('a rule yields one ACL per operation', () => {
  const acls = parseInitialAcls(`allow "User:CN=a b;c" read,Describe_Configs Topic:PREFIXED:orders-
    DENY User:* ALL Cluster 10.0.0.7; ALLOW User:b WRITE TransactionalId:a:b;`)
  expect(acls.map(acl => Object.values(acl).join('|'))).toEqual([
    '2|orders-|4|User:CN=a b;c|*|3|3',
    '2|orders-|4|User:CN=a b;c|*|3|10',
    '4|kafka-cluster|3|User:*|10.0.0.7|2|2',
    '5|a:b|3|User:b|*|3|4',
  ])
})

test.each([
  ['ALLOW User:a READ', 'write a rule as'],
  ['MAYBE User:a READ Topic:t', 'not one of DENY, ALLOW'],
  ['ALLOW User:a ANY Topic:t', 'not one of ALL, READ'],
  ['ALLOW alice READ Topic:t', 'Could not parse principal'],
  ['ALLOW User:a READ Topic', 'empty resource name'],
  ['ALLOW User:a READ Topic:orders*', 'Topic:PREFIXED:NAME'],
  ['DENY User:a READ Topic:t 10.0.0.0/33', 'must be an IP address'],
  ['ALLOW "User:a READ Topic:t', 'close the quotes'],
])('initial.acls=%s prevents startup', (text, why) => {
  expect(rejectionOf(() => parseInitialAcls(text))).toContain(why)
})

test('initial ACLs without an authorizer prevent startup', () => {
  const overrides = { 'initial.acls': 'DENY User:* ALL Cluster' }
  expect(rejectionOf(() => loadConfig({ overrides }))).toContain('set authorizer.class.name')
})

test('more initial ACLs than fit in one metadata entry prevent startup', () => {
  const environment = {
    ...authorizer,
    KAFKA_INITIAL_ACLS: `DENY User:* ${'READ,'.repeat(5000)}READ Cluster`,
  }
  expect(rejectionOf(() => loadConfig({ environment }))).toContain('more than 5000 items')
})

test('principals and names with any characters round-trip through a rule', async () => {
  const anyText = fc.string({ unit: fc.constantFrom(...'aü \n\t;:,"*\\'.split('')), minLength: 1 })
  const survives = fc.property(anyText, anyText, (user, name) => {
    const [principal, resource] = [`User:${user}`, `Group:LITERAL:${name}`].map(word =>
      JSON.stringify(word),
    )
    expect(parseInitialAcls(`ALLOW ${principal} READ ${resource}`)).toMatchObject([
      { principal: `User:${user}`, resourceName: name },
    ])
  })
  await fc.assert(survives, seeded)
})

test('any input either parses or throws BAD_CONFIG', async () => {
  const pieces =
    'SCRAM-SHA-256=[|]|name=a|name=|salt=AA|saltedpassword=|storedkey=|iterations=|,|"|\\|;| |\n|=|:|*|--add-scram |ALLOW User:a |READ |Topic:'
  const texts = fc.array(fc.constantFrom(...pieces.split('|')), { maxLength: 12 })
  const isReadOrRejected = fc.property(texts, parts => {
    const text = parts.join('')
    rejectionOf(() => parseCredentials('x', text))
    rejectionOf(() => parseInitialAcls(text))
    expect(extractAddScramValues(text).filter(value => !text.includes(value))).toEqual([])
  })
  await fc.assert(isReadOrRejected, { ...seeded, numRuns: 2000 })
})
