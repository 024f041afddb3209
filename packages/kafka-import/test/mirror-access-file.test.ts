import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  formatAccess,
  mapPrincipals,
  parseAccess,
  parsePrincipalMap,
} from '../src/mirror/plan/access-file.ts'

const acl = {
  principal: 'User:a',
  host: '*',
  resourceName: 'orders',
  resourceType: 2,
  patternType: 3,
  operation: 3,
  permissionType: 2,
}
const quota = user => ({ entity: { user }, values: { producer_byte_rate: 5 } })
const reparse = access => parseAccess(formatAccess({ acls: [], quotas: [], ...access }), 'file')

test('any name survives the file, which is printable ASCII', () => {
  const between = (min, max) => fc.integer({ min, max })
  const codes = fc.record({
    resourceType: between(2, 7),
    patternType: between(3, 4),
    operation: between(2, 14),
    permissionType: between(2, 3),
  })
  const property = fc.property(
    fc.string({
      unit: fc.constantFrom(...'a*"\\\n\0\u001b\u009b\u202eé'.split(''), '😀'),
      minLength: 1,
    }),
    codes,
    (name, fields) => {
      const access = {
        acls: [{ ...acl, ...fields, principal: `User:${name}`, resourceName: name }],
        quotas: [quota(name), quota(null)],
      }
      expect(formatAccess(access)).toMatch(/^[\n -~]+$/)
      expect(reparse(access)).toEqual(access)
    },
  )
  fc.assert(property, { seed: 1 })
})

test.each([
  [{ acls: [acl, { ...acl, principal: 'Group:admins' }] }, 'ACL 2 in file: "principal"'],
  [{ acls: [{ ...acl, host: '10.0.0.0/8' }] }, '"host"'],
  [{ acls: [{ ...acl, operation: 1 }] }, '"operation"'],
  [{ acls: [{ ...acl, resourceType: 99 }] }, '"resourceType"'],
  [{ quotas: [quota('a'), quota('a')] }, 'Quota 2 in file repeats'],
  [{ quotas: [{ ...quota('a'), entity: { user: 'a', tenant: 'b' } }] }, '"tenant"'],
])('an entry that would not be enforced is rejected: %j', (access, message) => {
  expect(() => reparse(access)).toThrow(message)
})

test('each principal is mapped once, also in quotas and user resources', () => {
  const principals = parsePrincipalMap(
    '{"User:a":"User:b","User:b":"User:a","User:c":"User:d"}',
    'map',
  )
  const access = {
    acls: [{ ...acl, resourceType: 7, resourceName: 'User:b' }],
    quotas: [quota('a'), quota(null)],
  }
  expect(mapPrincipals(access, principals)).toMatchObject({
    acls: [{ principal: 'User:b', resourceName: 'User:a' }],
    quotas: [quota('b'), quota(null)],
    unused: ['User:c'],
  })
  for (const text of ['[]', '{', '{"User:a":"b"}', '{"User:a":"User:*"}'])
    expect(() => parsePrincipalMap(text, 'map')).toThrow(/^map /)
})
