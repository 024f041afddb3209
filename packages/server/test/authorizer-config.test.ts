import { authorizerSettingsOf, standardAuthorizer } from '@trimaran/broker'
import { expect, test } from 'vitest'
import { loadConfig } from '../src/config/server-config.ts'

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
  expect(authorizerSettingsOf(properties)).toEqual({
    superUsers: new Set(['User:admin', 'User:CN=a,OU=b']),
    allowsIfNoAclFound: false,
  })
  expect(notices).toEqual([])
})

test.for([
  [{ 'super.users': 'User:admin' }, /no authorizer/],
  [{ [everyone]: 'false' }, /no authorizer/],
  [
    { ...secured, 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' },
    /older Kafka/,
  ],
  [{ ...secured, 'super.users': '' }, /no super user/],
  [{ ...secured, 'super.users': 'User:ANONYMOUS' }, /may do everything/],
  [{ ...secured, 'super.users': 'User:*' }, /matches nobody.*no wildcards/],
  [{ ...secured, 'super.users': 'User:a,User:b' }, /matches nobody.*semicolons/],
  [{ ...secured, 'super.users': 'admin' }, /matches nobody.*User:NAME/],
  [{ ...secured, [everyone]: 'TRUE' }, /open to everybody/],
  [{ ...secured, [everyone]: 'yes' }, /taken as false/],
] as const)('%j gets one notice: %s', ([overrides, text]) => {
  const notices = loadConfig({ overrides }).notices.map(notice => JSON.stringify(notice))
  expect(notices).toEqual([expect.stringMatching(text)])
})
