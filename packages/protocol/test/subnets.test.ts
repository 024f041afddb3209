import { BlockList } from 'node:net'
import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { isInSubnet, parseAddress, parseSubnet } from '../src/subnets.ts'

const contains = (subnet: string, host: string): boolean =>
  isInSubnet(parseAddress(host)!, parseSubnet(subnet)!)

// The expected results in this file are those of Kafka 4.4.0, except in the last test.
test('the same subnets are valid as in Kafka', () => {
  const valid = `10.0.0.0/8 10.1.2.3/8 10.0.0.0/0 10.0.0.1/32 10.0.0.0/08 010.0.0.0/8 ::/0 ::1/128
    ::1/+64 ::1/0064 2001:DB8::/32 [::1]/128 fe80::%1/64 ::10.0.0.0/104 64:ff9b::10.0.0.0/120
    ::00001/128`
  const invalid = `/ 10.0.0.0/33 10.0.0.0/008 10.0.0/8 10.0.0.256/8 10.0.0.0/ 10.0.0.0/-1
    10.0.0.0/+8 10.0.0.0/255.0.0.0 localhost/8 */8 ::1/129 ::ffff:10.0.0.0/104 ::ffff:a00:0/104
    ::ffff:0:0/96 ::ffff:10.0.0.0/8 ::/8/8`
  expect(valid.split(/\s+/).filter(text => parseSubnet(text) === null)).toEqual([])
  expect(invalid.split(/\s+/).filter(text => parseSubnet(text) !== null)).toEqual([])
})

test.each([
  ['10.1.2.3/8', '10.0.0.0 10.0.0.1 10.255.255.255'],
  ['010.0.0.0/8', '10.0.0.0 10.0.0.1 10.255.255.255'],
  ['0.0.0.0/0', '10.0.0.0 10.0.0.1 10.255.255.255 11.0.0.0'],
  ['10.0.0.1/32', '10.0.0.1'],
  ['10.0.0.0/31', '10.0.0.0 10.0.0.1'],
  ['::/0', '::1 fe80::1%1'],
  ['[::1]/128', '::1'],
  ['fe80::%1/64', 'fe80::1%1'],
])('%s contains %s', (subnet, expected) => {
  const hosts = ['10.0.0.0', '10.0.0.1', '10.255.255.255', '11.0.0.0', '::1', 'fe80::1%1']
  expect(hosts.filter(host => contains(subnet, host)).join(' ')).toBe(expected)
})

test('an IPv4 client of a dual-stack socket matches only IPv4 subnets', () => {
  for (const host of ['::ffff:10.0.0.1', '::ffff:a00:1'])
    expect([contains('10.0.0.0/8', host), contains('::/0', host)]).toEqual([true, false])
})

test("an address that differs in one bit matches as in Node's BlockList, at every length", () => {
  const random = new Prng(1)
  for (const [family, width, separator, radix] of [
    ['ipv4', 8, '.', 10],
    ['ipv6', 16, ':', 16],
  ] as const) {
    const parts = Array.from({ length: width / 2 }, () => random.between(1, 2 ** width - 1))
    const format = (numbers: number[]) => numbers.map(each => each.toString(radix)).join(separator)
    const bitCount = parts.length * width
    for (let length = 0; length <= bitCount; length++) {
      const reference = new BlockList()
      reference.addSubnet(format(parts), length, family)
      for (const bit of [length - 1, length].filter(each => each >= 0 && each < bitCount)) {
        const index = Math.floor(bit / width)
        const host = format(parts.with(index, parts[index]! ^ (1 << (width - 1 - (bit % width)))))
        expect(contains(`${format(parts)}/${length}`, host)).toBe(reference.check(host, family))
      }
    }
  }
})
