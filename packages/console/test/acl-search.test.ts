import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { aclMatchesSearch } from '../src/access/acl-search.ts'

const acl = {
  resourceType: resourceTypes.topic,
  resourceName: 'payroll',
  patternType: patternTypes.prefixed,
  principal: 'User:*',
  host: '*',
  operation: aclOperations.read,
  permissionType: aclPermissions.deny,
}

test.each([
  ['Prefixed', true],
  ['all users', true],
  ['payroll deny ', true],
  ['literal', false],
  ['payroll allow', false],
])('the ACL filter "%s" gives %s', (search, expected) => {
  expect(aclMatchesSearch(acl, search)).toBe(expected)
})
