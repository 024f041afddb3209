import { expect, test } from 'vitest'
import { parse, proto2, proto3 } from '@trimaran/test-support/schema/protobuf/schemas'

const types = 'message A {} message B {} enum E { Z = 0; }'
const v3 = (body: string, rest = types) => proto3(`${rest} message M { ${body} }`)
const v2 = (body: string) => proto2(`message M { ${body} }`)
const [a, b] = ['int32 a = 1;', 'int32 b = 2;']
const compare = (old, current, direction = 'backward') =>
  current.incompatibilities(old, { direction })

/** Returns B if the change is backward compatible, followed by F if it is forward compatible. */
const verdict = (old: string, current: string) =>
  (compare(parse(old), parse(current)).length === 0 ? 'B' : '') +
  (compare(parse(old), parse(current), 'forward').length === 0 ? 'F' : '')

const typeChanges = [
  ['int32', 'uint64', 'BF'],
  ['int32', 'E', 'BF'],
  ['bool', 'int64', 'BF'],
  ['sint32', 'sint64', 'BF'],
  ['fixed32', 'sfixed32', 'BF'],
  ['fixed64', 'sfixed64', 'BF'],
  ['string', 'bytes', 'BF'],
  ['fixed32', 'fixed64', ''],
  ['int32', 'sint32', ''],
  ['float', 'double', ''],
  ['A', 'bytes', ''],
  ['A', 'B', ''],
  ['map<string, int32>', 'map<string, int64>', 'BF'],
  ['map<string, int32>', 'map<string, string>', ''],
  ['map<string, A>', 'map<int32, A>', ''],
  ['map<string, A>', 'repeated A', ''],
  ['optional int32', 'repeated int32', ''],
  ['int32', 'repeated int32', 'BF'],
  ['optional string', 'repeated string', 'BF'],
  ['optional M', 'repeated M', 'BF'],
].map(([from, to, wanted]) => [
  `${from} to ${to}`,
  v3(`${from} a = 1;`),
  v3(`${to} a = 1;`),
  wanted,
])

test.each([
  ...typeChanges,
  ['field added', v3(''), v3(a), 'BF'],
  ['field renamed', v3(a), v3('int32 b = 1;'), 'BF'],
  ['field renumbered', v3(a), v3('int32 a = 2;'), 'BF'],
  ['map added', v3(''), v3('map<string, int32> a = 1;'), 'BF'],
  ['optional added', v3(a + b), v3(`optional ${a} optional ${b}`), 'BF'],
  ['message added', v3('', ''), v3(''), 'B'],
  ['nested message added', v3(''), v3('message N {}'), 'B'],
  ['enum value added', v3('enum F { X = 0; }'), v3('enum F { X = 0; Y = 1; }'), 'BF'],
  ['package changed', v3('', 'package x;'), v3('', 'package y;'), ''],
  ['required field added', v2(''), v2(`required ${a}`), ''],
  ['group to message', v2('optional group G = 1 {}'), v2('optional G g = 1; message G {}'), ''],
  ['field added to a oneof', v3(`oneof o { ${a} }`), v3(`oneof o { ${a + b} }`), 'B'],
  ['oneof renamed', v3(`oneof o { ${a + b} }`), v3(`oneof p { ${a + b} }`), 'BF'],
  ['field added to a renamed oneof', v3(`oneof o { ${a} }`), v3(`oneof p { ${a + b} }`), 'B'],
  ['field joined by a new one in a oneof', v3(a), v3(`oneof o { ${a + b} }`), 'B'],
  ['oneof added', v3(''), v3(`oneof o { ${a + b} }`), 'BF'],
  ['one field moved to a new oneof', v3(a), v3(`oneof o { ${a} }`), 'BF'],
  ['two fields moved to a new oneof', v3(a + b), v3(`oneof o { ${a + b} }`), 'F'],
  ['field moved to an existing oneof', v3(`oneof o { ${a} } ${b}`), v3(`oneof o { ${a + b} }`), ''],
])('%s', (_, old, current, wanted) => {
  expect(verdict(old, current)).toBe(wanted)
  expect(verdict(current, old)).toBe({ B: 'F', F: 'B' }[wanted] ?? wanted)
})

test.each(['backward', 'forward'])('%s: explains a change in a recursive reference', direction => {
  const withType = type =>
    parse(v3('map<bool, p.Buyer> a = 1;', 'import "b";'), {
      b: proto3(`package p; message Buyer { Buyer next = 1; ${type} city = 2; }`),
    })
  expect(compare(withType('string'), withType('int32'), direction)).toEqual([
    {
      path: 'Buyer.city',
      problem: 'field 2 is int32 in the new schema but string in the old schema',
      fix: 'keep the type string, or use a new field number and reserve 2',
    },
  ])
})

test('an imported type can move to another package if its fields remain compatible', () => {
  const importing = (...files: [name: string, body: string][]) =>
    parse(
      v3(
        files.map(([name], index) => `${name}.T t${index} = ${index + 1};`).join(''),
        [...new Map(files).keys()].map(name => `import "${name}";`).join(''),
      ),
      Object.fromEntries(
        files.map(([name, body]) => [name, proto3(`package ${name}; message T { ${body} }`)]),
      ),
    )
  const current = importing(['z', a], ['z', a])
  expect(compare(importing(['x', a], ['y', b]), current)).toEqual([])
  const old = importing(['x', 'string a = 1;'], ['y', a])
  expect(compare(old, current)).toMatchObject([{ path: 'T.a' }])
})

test('limits the comparison of many types that have the same name', () => {
  const indexes = Array.from({ length: 40 }, (_, index) => index)
  const fields = (count: number, typeOf) =>
    Array.from({ length: count }, (_, at) => `${typeOf(at)} f${at} = ${at + 1};`).join('')
  const body = `message T { ${fields(350, () => 'bool')} }`
  const files = Object.fromEntries(indexes.map(at => [at, proto3(`package p${at}; ${body}`)]))
  const imports = indexes.map(at => `import "${at}";`).join('')
  const schema = typeOf => parse(v3(fields(1600, typeOf), imports), files)
  const [old, current] = [schema(at => `p${at % 40}.T`), schema(at => `p${Math.floor(at / 40)}.T`)]
  expect(() => compare(old, current)).toThrow('more than 1000000 steps')
})

test('reports at most 100 incompatibilities', () => {
  const messages = Array.from({ length: 101 }, (_, index) => `message N${index} {}`)
  expect(compare(parse(v3(messages.join(''))), parse(v3('')))).toHaveLength(100)
})
