/** Converts default values between literals and the text that `protoc` puts in descriptors. */
import {
  type FieldDescriptorProto,
  FieldDescriptorProto_Type as FieldType,
} from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { typeText } from './descriptors.ts'
import { escapeBytes, quote, unescapeBytes } from './strings.ts'
import { integerValue, type Tokenizer } from './tokenizer.ts'

export function parseDefault(tokens: Tokenizer, field: FieldDescriptorProto): string {
  if (field.typeName !== '') return tokens.identifier('the name of an enum value')
  switch (field.type) {
    case FieldType.STRING:
      return tokens.string()
    case FieldType.BYTES:
      return escapeBytes(tokens.bytes())
    case FieldType.BOOL:
      if (!tokens.isAt('true') && !tokens.isAt('false')) throw tokens.expected('true or false')
      return tokens.next()
    case FieldType.FLOAT:
    case FieldType.DOUBLE:
      return parseFloatDefault(tokens, field.type === FieldType.FLOAT)
    default: {
      const type = typeText(field)
      const count = type.endsWith('64') ? 2n ** 64n : 2n ** 32n
      const min = /^(uint|fixed)/.test(type) ? 0n : -count / 2n
      return String(tokens.integer('an integer', min, min + count - 1n))
    }
  }
}

function parseFloatDefault(tokens: Tokenizer, isSingle: boolean): string {
  const sign = tokens.accept('-') ? '-' : ''
  if (tokens.accept('nan')) return 'nan'
  if (tokens.accept('inf')) return `${sign}inf`
  if (!tokens.is('number')) throw tokens.expected('a number')
  const literal = tokens.next()
  const round = isSingle ? Math.fround : Number
  const value = round(Number(integerValue(literal) ?? parseFloat(literal)))
  if (value === Infinity) return `${sign}inf`
  // Like protoc, print 6 digits (15 for a double) if they parse back to the same value, and
  // otherwise 9 (17). For a subnormal float, protoc's parse underflows, so it always prints 9.
  const short = formatFloat(value, isSingle ? 6 : 15)
  const isExact = round(Number(short)) === value && !(isSingle && value < 2 ** -126)
  return sign + (isExact ? short : formatFloat(value, isSingle ? 9 : 17))
}

/** The `%g` conversion of C's `printf`, which rounds ties to even, unlike `toPrecision`. */
function formatFloat(value: number, precision: number): string {
  const exact = value.toExponential(100)
  const isTieAfterEven = /^[02468]50*e/.test(exact.slice(precision))
  const rounded = isTieAfterEven ? exact : value.toExponential(precision - 1)
  const digits = rounded.replace('.', '').slice(0, precision)
  const exponent = Number(rounded.split('e')[1])
  const withPoint = (text: string, index: number): string =>
    `${text.slice(0, index)}.${text.slice(index)}`.replace(/\.?0*$/, '')
  if (exponent >= 0 && exponent < precision) return withPoint(digits, exponent + 1)
  if (exponent < 0 && exponent >= -4) return withPoint('0'.repeat(-exponent) + digits, 1)
  const magnitude = String(Math.abs(exponent)).padStart(2, '0')
  return `${withPoint(digits, 1)}e${exponent < 0 ? '-' : '+'}${magnitude}`
}

export function printDefault({ name, type, defaultValue }: FieldDescriptorProto): string {
  if (type === FieldType.STRING) return quote(defaultValue)
  const bytes = type === FieldType.BYTES ? unescapeBytes(defaultValue) : null
  if (bytes !== null) return `"${escapeBytes(bytes)}"`
  if (/^[\w.+-]+$/.test(defaultValue)) return defaultValue
  throw new SchemaError(`the default value of the field ${name} is invalid`)
}
