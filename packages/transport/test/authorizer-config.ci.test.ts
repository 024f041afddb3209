import { expect, onTestFinished, test } from 'vitest'
import { authorizerDigest } from '../src/authorizer-digest.ts'
import { loadConfig } from '../../config/src/server-config.ts'
import { parseAuthorizerSettings, standardAuthorizer } from '@trimaran/metadata'
import { closePeers, frame, peer } from '@trimaran/test-support/transport/peers'

const secured = { 'authorizer.class.name': standardAuthorizer, 'super.users': 'User:admin' }
const everyone = 'allow.everyone.if.no.acl.found'

test("the images' variables configure the authorizer", () => {
  const { properties, notices } = loadConfig({
    environment: {
      KAFKA_AUTHORIZER_CLASS_NAME: standardAuthorizer,
      KAFKA_SUPER_USERS: 'User:admin; User:CN=a,OU=b;',
      KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'false',
    },
  })
  expect(parseAuthorizerSettings(properties)).toEqual({
    superUsers: new Set(['User:admin', 'User:CN=a,OU=b']),
    allowsIfNoAclFound: false,
  })
  expect(notices).toEqual([])
})

test.for([
  [{ 'super.users': 'User:admin' }, /no authorizer/],
  [{ [everyone]: 'true' }, /no authorizer/],
  [
    { ...secured, 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' },
    /legacy authorizer/,
  ],
  [{ ...secured, 'super.users': '' }, /no super user/],
  [{ ...secured, 'super.users': 'User:ANONYMOUS' }, /can perform all operations/],
  [{ ...secured, 'super.users': 'User:*' }, /matches no principal.*wildcards are not supported/],
  [{ ...secured, 'super.users': 'User:a,User:b' }, /matches no principal.*semicolons/],
  [{ ...secured, 'super.users': 'admin' }, /matches no principal.*User:NAME/],
  [{ ...secured, [everyone]: 'TRUE' }, /accessible to all users/],
  [{ ...secured, [everyone]: 'yes' }, /treated as false/],
] as const)('%j gets one notice: %s', ([overrides, text]) => {
  const notices = loadConfig({ overrides }).notices.map(notice => JSON.stringify(notice))
  expect(notices).toEqual([expect.stringMatching(text)])
})

const both = { ...secured, 'super.users': 'User:a;User:b' }

test.for([
  ['the same super users in another order', { ...both, 'super.users': 'User:b; User:a' }, []],
  ['other super users', secured, [/super.users or/, /super.users or/]],
  ['another default', { ...both, [everyone]: 'true' }, [/found differ/, /found differ/]],
  ['no authorizer', {}, [/the peer has no/, /this node has no/]],
] as const)(
  'a node connects to a peer with %s, and both warn if they differ',
  async ([, other, reasons]) => {
    onTestFinished(closePeers)
    const digestOf = settings => authorizerDigest(new Map(Object.entries(settings)))
    const a = await peer(1, { authorizerDigest: digestOf(both) })
    const b = await peer(2, { authorizerDigest: digestOf(other) })
    const up = [a.next('reachable 2'), b.next('reachable 1')]
    a.links.learn({ nodeId: 2, host: '127.0.0.1', port: b.port })
    a.links.send(2, frame(0))
    await Promise.all(up)
    const warnings = [...a.log, ...b.log].filter(({ phrase }) =>
      phrase.includes('authorizer configuration differs'),
    )
    expect(warnings.map(({ fields }) => fields.reason)).toEqual(
      reasons.map(reason => expect.stringMatching(reason)),
    )
  },
)
