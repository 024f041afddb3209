/** Descriptors as Confluent's registry serializes them: relative names, and no kinds or labels. */
import { expect, test } from 'vitest'
import { parse, serialize } from '@trimaran/test-support/schema/protobuf/schemas'

const int = (name: string, number = 1) => ({ name, number, type: 5 })
const item = (field: string) => ({ name: 'Item', field: [int(field)] })
const order = (typeName: string, more = {}) => ({
  name: 'Order',
  field: [{ name: 'it', number: 1, typeName }],
  ...more,
})
/** Field 1 is a message whose field 1 is 7. */
const nested = [10, 2, 8, 7]

function decode(bytes: number[], ...files: object[]) {
  const imports = files.slice(0, -1).map((file, index) => [`${index}.proto`, serialize(file)])
  const schema = parse(serialize(files.at(-1)), Object.fromEntries(imports), true)
  return JSON.parse(schema.decode(Buffer.of(0, ...bytes)))
}

test.each([
  ['Item', 'inner'],
  ['Order.Item', 'inner'],
  ['v1.Item', 'outer'],
  ['shop.v1.Item', 'outer'],
  ['.shop.v1.Item', 'outer'],
  ['common.Item', 'imported'],
])('%s resolves to the %s type', (name, field) => {
  const common = { package: 'shop.common', messageType: [item('imported')] }
  const unrelated = { package: 'shop.v1.common', messageType: [item('unrelated')] }
  const messageType = [order(name, { nestedType: [item('inner')] }), item('outer')]
  const main = { package: 'shop.v1', syntax: 'proto3', dependency: ['0.proto'], messageType }
  expect(decode(nested, common, unrelated, main)).toEqual({ it: { [field]: 7 } })
})

test('a map of enums decodes without a package, with a service and custom options', () => {
  const entry = {
    name: 'ItEntry',
    field: [int('key'), { name: 'value', number: 2, typeName: 'State' }],
    options: { mapEntry: true },
  }
  const field = [{ name: 'it', number: 1, label: 3, typeName: 'ItEntry' }]
  const option = { name: 'a', number: 5000, extendee: 'google.protobuf.FieldOptions' }
  const file = {
    syntax: 'proto3',
    dependency: ['confluent/meta.proto', 'google/protobuf/descriptor.proto'],
    messageType: [{ name: 'Order', field, nestedType: [entry] }],
    enumType: [{ name: 'State', value: ['NEW', 'PAID'].map((name, number) => ({ name, number })) }],
    service: [{ name: 'Shop', method: [{ name: 'Buy', inputType: 'Order', outputType: 'Order' }] }],
    extension: ['State', 'confluent.Meta'].map(typeName => ({ ...option, typeName })),
  }
  expect(decode([10, 4, 8, 7, 16, 1], file)).toEqual({ it: { 7: 'PAID' } })
})

test.each([
  ['confluent/type/decimal', 'Decimal', [10, 5, 10, 1, 100, 24, 2], { value: 'ZA==', scale: 2 }],
  ['google/type/date', 'Date', nested, { year: 7 }],
  ['google/type/timeofday', 'TimeOfDay', nested, { hours: 7 }],
  ['google/type/datetime', 'DateTime', [10, 4, 66, 2, 8, 60], { utc_offset: '60s' }],
  ['google/type/dayofweek', 'DayOfWeek', [8, 7], 'SUNDAY'],
  ['google/type/color', 'Color', [10, 2, 34, 0], { alpha: 0 }],
  ['google/type/interval', 'Interval', [10, 2, 18, 0], { end_time: '1970-01-01T00:00:00Z' }],
  ['google/type/phone_number', 'PhoneNumber', [10, 2, 18, 0], { short_code: { number: '' } }],
  ['google/type/postal_address', 'PostalAddress', [10, 3, 82, 1, 97], { recipients: ['a'] }],
  ['google/protobuf/api', 'Api', [10, 3, 10, 1, 97], { name: 'a' }],
  ['google/protobuf/struct', 'Struct', [10, 9, 10, 7, 10, 1, 97, 18, 2, 32, 1], { a: true }],
])('%s.proto needs no reference', (path, name, bytes, it) => {
  const typeName = [...path.split('/', 2), name].join('.')
  const file = { syntax: 'proto3', dependency: [`${path}.proto`], messageType: [order(typeName)] }
  expect(decode(bytes, file)).toMatchObject({ it })
})

test('an undefined type is reported with its field', () => {
  expect(() => decode(nested, { package: 'shop', messageType: [order('Item')] })).toThrow(
    'the type Item of shop.Order.it is undefined',
  )
})
