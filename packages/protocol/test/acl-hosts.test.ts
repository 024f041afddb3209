import { BlockList } from 'node:net'
import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { parseSubnet } from '../src/acl-hosts.ts'
import { Authorizer } from '../src/authorizer.ts'

function isDenied(subnet: string, host: string): boolean {
  const request = { principal: 'User:a', operation: 3, resourceType: 2, resourceName: 't' }
  const allow = { ...request, patternType: 3, host: '*', permissionType: 3 }
  const acls = [allow, { ...allow, host: subnet, permissionType: 2 }]
  const authorizer = new Authorizer(acls, { superUsers: new Set(), allowsIfNoAclFound: false })
  return !authorizer.decide({ ...request, host }).isAllowed
}

test.each([
  ['10.0.0.0/8', '::ffff:10.1.2.3', true],
  ['10.0.0.0/8', '10.255.255.255', true],
  ['2001:DB8::/32', '2001:db8::1', true],
  ['fe80::/10', 'fe80::1%eth0', true],
  ['0.0.0.0/0', '::1', false],
  ['::/0', '10.0.0.1', false],
  ['0.0.0.0/0', '', false],
])('a DENY for %s applies to "%s": %s', (subnet, host, expected) => {
  expect(isDenied(subnet, host)).toBe(expected)
})

test('malformed and IPv4-mapped subnets are rejected', () => {
  const texts =
    '/8 10.0.0/8 10.0.0.0/ 10.0.0.0/33 10.0.0.0/-1 ::/129 a/8 ::ffff:10.0.0.0/104 ::ffff:a00:0/104'
  expect(texts.split(' ').filter(parseSubnet)).toEqual([])
})

test.each([
  ['ipv4', 4, 8],
  ['ipv6', 8, 16],
])("%s subnets match like Node's BlockList", (family, length, bits) => {
  const random = new Prng(1)
  const format = groups =>
    family === 'ipv4' ? groups.join('.') : groups.map(each => each.toString(16)).join(':')
  for (let round = 0; round < 500; round++) {
    const groups = Array.from({ length }, () => random.between(0, 2 ** bits - 1))
    const index = random.between(0, length - 1)
    const host = format(groups.with(index, groups[index] ^ (1 << random.between(0, bits - 1))))
    const prefix = random.between(0, length * bits)
    const list = new BlockList()
    list.addSubnet(format(groups), prefix, family)
    expect(isDenied(`${format(groups)}/${prefix}`, host)).toBe(list.check(host, family))
  }
})
