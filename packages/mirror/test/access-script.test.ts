import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { formatAccessScript, mapPrincipals, parsePrincipalMap } from '../src/plan/access-script.ts'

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

/** Runs the script with a `trimaran` that prints one argument per line. */
function run(access, exitCode = 0) {
  const { script } = formatAccessScript({ acls: [], quotas: [], ...access })
  const input = `trimaran() { printf '%s\\n' "$@"; return ${exitCode}; }\n${script}`
  return spawnSync('sh', { input, encoding: 'utf8' })
}

test('names reach the command unchanged', () => {
  const parts = [...'a*\'"\\$`;#&~- é'.split(''), '$(echo a)']
  const names = parts.flatMap(first => parts.map(second => first + second))
  const { stdout } = run({ acls: names.map(resourceName => ({ ...acl, resourceName })) })
  expect(stdout.match(/(?<=^--topic=).*/gm)).toEqual(names)
})

test('no ALLOW is applied after a DENY has failed', () => {
  const { stdout } = run({ acls: [{ ...acl, permissionType: 3 }, acl] }, 1)
  expect(stdout.match(/allow|deny/g)).toEqual(['deny'])
})

test.each([
  { acls: [acl, { ...acl, principal: 'Group:admins' }] },
  { acls: [{ ...acl, resourceName: 'a\nb' }] },
  { acls: [{ ...acl, resourceType: 7 }] },
  { acls: [{ ...acl, resourceType: 4 }] },
  { acls: [{ ...acl, host: 'app.example' }] },
  { acls: [{ ...acl, host: '10.0.0.0/8' }] },
  { acls: [{ ...acl, resourceType: 3, operation: 4 }] },
  { quotas: [quota('a'), quota('a')] },
  { quotas: [quota('*')] },
  { quotas: [quota('User:a')] },
  { quotas: [{ ...quota('a'), entity: { user: 'a', tenant: 'b' } }] },
])('an entry without an equivalent command stops the script: %j', access => {
  expect(run(access)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('manually'),
  })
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
  for (const text of ['[]', '{', '{"User:a":"b"}', '{"User:a":"User:*"}', '{"User:*":"User:b"}'])
    expect(() => parsePrincipalMap(text, 'map')).toThrow(/^map /)
})

test('a quota with an unusual name is applied as it is', () => {
  const { status, stdout } = run({ quotas: [quota('a,b')] })
  expect([status, stdout]).toEqual([0, expect.stringMatching(/--user=a,b\n.*--exact\n/s)])
})
