import { Edition } from '@bufbuild/protobuf/wkt'
import { describe, expect, test } from 'vitest'
import {
  descriptorOf,
  invalidSchemas,
  library,
  parse,
  proto3,
  serialize,
  validSchemas,
} from '@trimaran/test-support/schema/protobuf/schemas'

const times = (count: number, item) => Array.from({ length: count }, (_, at) => item(at)).join('')

test.each([
  ...invalidSchemas,
  ['the schema is empty', ' \n'],
  ['editions are not supported', 'edition = "2023";'],
  ['neither Protobuf source nor', 'not a schema'],
  ['package name is invalid', serialize({ name: 'a', package: 'a; message B {}' })],
  ['invalid message name', serialize({ messageType: [{ name: 'A {} message B' }] })],
  ['A.a has no valid type', serialize({ messageType: [{ name: 'A', field: [{ name: 'a' }] }] })],
])('rejects a schema: %s', (problem, text) => {
  expect(() => parse(text, library)).toThrow(problem)
})

test('the canonical form has no BOM, CRLF or comments', () => {
  expect(parse(validSchemas['BOM, CRLF and comments']).canonical()).toBe(
    'syntax = "proto3";\n\nmessage A {}\n',
  )
})

test('normalization qualifies names and sorts fields, options and imports', () => {
  const text = proto3(`package opt.a; import "options.proto"; import "money.proto";
    message Z {
      A b_c = 2 [json_name = "bC", deprecated = true, (rule).tags = 'x', (rule).min = 0x1];
      reserved 6, 4 to 5; lib.Money a = 1; } message A {}`)
  expect(parse(text, library).normalized()).toBe(`syntax = "proto3";
package opt.a;

import "money.proto";
import "options.proto";

message Z {
  reserved 4 to 6;
  .lib.Money a = 1;
  .opt.a.A b_c = 2 [(opt.rule) = { min: 1, tags: ["x"] }, deprecated = true];
}
message A {}
`)
})

test('undeclared options and their missing imports remain in the text only', () => {
  const schema = parse(proto3('import "x.proto"; option (x.y) = { a: [1] }; option other = 2;'))
  const rest = 'import "x.proto";\n\noption (x.y) = { a: [1] };\noption other = 2;'
  expect(schema.canonical()).toContain(rest)
  expect(schema.normalized()).toContain(rest)
  expect(parse(schema.formatted('serialized')).canonical()).toBe('syntax = "proto3";\n')
  expect(schema.formatted('resolved')).toBeNull()
})

test('accepts descriptors as schemas and as references (karapace#398)', () => {
  const field = [{ name: 'total', number: 1, typeName: 'lib.Money' }]
  const file = { syntax: 'proto3', dependency: ['m.proto'], messageType: [{ name: 'A', field }] }
  const money = parse(library['money.proto']).formatted('serialized')
  const schema = parse(serialize(file), { 'm.proto': money })
  expect(schema.canonical()).toContain('message A {\n  .lib.Money total = 1;\n}')
  expect(descriptorOf(schema).dependency).toEqual(['m.proto'])
})

test.each([
  ['google/protobuf/timestamp', 'google.protobuf.Timestamp'],
  ['google/type/money', 'google.type.Money'],
  ['confluent/type/decimal', 'confluent.type.Decimal'],
  ['confluent/types/decimal', 'confluent.type.Decimal'],
  ['confluent/type/variant', 'confluent.type.Variant'],
])('%s.proto is built in (redpanda#5771)', (path, type) => {
  const schema = parse(proto3(`import "${path}.proto"; message A { ${type} a = 1; }`))
  expect(descriptorOf(schema).messageType[0].field[0].typeName).toBe(`.${type}`)
})

test.each(['import "confluent/meta.proto";', ''])('field tags survive serialization: %s', head => {
  const option = '(confluent.field_meta) = { tags: ["SECRET"], rules: [{ name: "a", expr: "b" }] }'
  const schema = parse(proto3(`${head} message A { string a = 1 [${option}]; }`))
  expect(parse(schema.formatted('serialized')).canonical()).toContain(option)
})

test("an option can be set to a list, as Confluent's Java client allows", () => {
  const tags = '(confluent.field_meta).tags'
  const textOf = options => parse(proto3(`message A { string a = 1 ${options}; }`)).canonical()
  expect(textOf(`[${tags} = ["a", "b"]]`)).toBe(textOf(`[${tags} = "a", ${tags} = "b"]`))
  expect(textOf(`[${tags} = []]`)).toBe(textOf(''))
})

test.each([
  ['uint32', '4294967295'],
  ['fixed32', '4294967295'],
  ['uint64', '18446744073709551615'],
  ['fixed64', '18446744073709551615'],
])('accepts a large %s option, which Java prints as a negative number', (type, max) => {
  const withLimit = value =>
    parse(`import "google/protobuf/descriptor.proto"; option (limit) = ${value};
      extend google.protobuf.FileOptions { optional ${type} limit = 5000; }`)
  expect(withLimit(-1).normalized()).toContain(`option (limit) = ${max};`)
  expect(() => withLimit(`-${max}`)).toThrow('the option (limit) of the file is invalid')
})

test('a map is equivalent to the entry type of generated code (schema-registry#3279)', () => {
  const keyOf = body => parse(proto3(`package p; message A { ${body} }`)).equivalenceKey()
  const generated = keyOf(`repeated .p.A.ByIdEntry by_id = 1 [json_name = "byId"];
    message ByIdEntry { option map_entry = true; string key = 1; .p.A.B value = 2; } message B {}`)
  expect(keyOf('map<string, B> by_id = 1; message B {}')).toBe(generated)
  expect(keyOf('message B {} map<string, B> by_id = 1;')).toBe(generated)
  expect(keyOf('map<string, A> by_id = 1; message B {}')).not.toBe(generated)
})

test("a descriptor's map entry is explicit only if it affects the index of a message", () => {
  const text = proto3('message A { map<bool, A> a = 1; message B {} map<bool, A> c = 2; }')
  expect(parse(parse(text).formatted('serialized')).canonical()).toMatch(
    /message AEntry .*message B .*map<bool, \.A> c/s,
  )
})

test('schemas that a less strict registry accepted remain usable (karapace#913)', () => {
  const text = `option java_package = 1; enum E { Z = 0; } enum F { Z = 0; }
    message A { int32 a = 1; reserved 1; oneof o {} } service S { rpc M(Gone) returns (A); }`
  expect(parse(text, {}, true).decode(Buffer.of(0, 8, 7))).toBe('{"a":7}')
  const user = parse(proto3('import "a"; message B { A a = 1; }'), { a: text })
  expect(user.decode(Buffer.of(0, 10, 2, 8, 7))).toBe('{"a":{"a":7}}')
  expect(() => parse(proto3(''), { a: '{' })).toThrow('the reference a is invalid: line 1')
})

test('a descriptor with an edition decodes records but cannot be registered', () => {
  const messageType = [{ name: 'A', field: [{ name: 'a', number: 1, type: 5 }] }]
  const text = serialize({ syntax: 'editions', edition: Edition.EDITION_2023, messageType })
  expect(parse(text, {}, true).decode(Buffer.of(0, 8, 7))).toBe('{"a":7}')
  expect(() => parse(text)).toThrow('editions are not supported')
})

test('schemas share the standard files instead of copying them', () => {
  const load = () => parse('import "google/protobuf/descriptor.proto";').files.file.dependencies[0]
  expect(load().name).toBe('google/protobuf/descriptor')
  expect(load()).toBe(load())
})

test('rejects import cycles', () => {
  expect(() => parse('import "a";', { a: 'import "b";', b: 'import "a";' })).toThrow(
    'the imports form a cycle: a -> b -> a',
  )
})

describe('limits', () => {
  const nested = (depth: number) => 'message A {'.repeat(depth) + '}'.repeat(depth)

  test('messages nest 100 deep, in source and in descriptors', () => {
    const schema = parse(nested(100))
    expect(parse(schema.formatted('serialized')).canonical()).toBe(schema.canonical())
    const deeper = { messageType: [{ name: 'A', nestedType: schema.files.file.proto.messageType }] }
    for (const text of [nested(101), nested(50_000), serialize(deeper)])
      expect(() => parse(text)).toThrow('nested more than 100 deep')
  })

  test.each([
    ['schema is nested more than 100 deep', `option (a) = ${'{ a '.repeat(50_000)}`],
    ['option is nested more than 100 deep', `option (a)${'.a'.repeat(100)} = 1;`],
    ['longer than 4000000 characters', ';'.repeat(4_000_001)],
    ['identifier is longer than 512', `message ${'A'.repeat(513)} {}`],
    ['full name of A is longer than 512', `package ${'p'.repeat(511)}; message A {}`],
    ['more than 100000 declarations', Buffer.alloc(500_000, Buffer.of(34, 0)).toString('base64')],
  ])('%s', (problem, text) => {
    expect(() => parse(text)).toThrow(problem)
  })

  test.each([
    ['list items of a nested option', `option (a)${'.a'.repeat(99)} = [1${',1'.repeat(1000)}];`],
    ['types', times(20_001, at => `enum E${at} {}`)],
    [
      'options of ranges',
      `message A { extensions 1${',1'.repeat(400)} [a=1${',a=1'.repeat(400)}]; }`,
    ],
  ])('%s count as several declarations', (_, text) => {
    expect(() => parse(text)).toThrow('more than 100000 declarations')
  })

  test('references count towards the number of declarations', () => {
    const half = `option (a) = { a: [1${',1'.repeat(50_000)}] };`
    expect(() => parse(half, { a: half })).toThrow('more than 100000 declarations')
  })

  test('option values count in proportion to the size of their type', () => {
    const text = proto3(`import "google/protobuf/descriptor.proto";
      message Wide { ${times(1000, at => `repeated Wide f${at} = ${at + 1};`)} }
      extend google.protobuf.FileOptions { Wide wide = 5000; }
      option (wide) = { ${'f0 {} '.repeat(3000)} };`)
    expect(() => parse(text)).toThrow('more than 100000 declarations')
  })
})
