/** Converts default values between their literals and the text that `protoc` puts in descriptors. */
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
  // protoc uses the lower precision unless it changes the value.
  const short = formatFloat(value, isSingle ? 6 : 15)
  return sign + (round(Number(short)) === value ? short : formatFloat(value, isSingle ? 9 : 17))
}

/** The `%g` conversion of C's `printf`. */
function formatFloat(value: number, precision: number): string {
  const [mantissa = '', exponent = ''] = value.toExponential(precision - 1).split('e')
  const trimZeros = (text: string): string =>
    text.includes('.') ? text.replace(/\.?0*$/, '') : text
  if (Number(exponent) >= -4 && Number(exponent) < precision)
    return trimZeros(value.toPrecision(precision))
  return `${trimZeros(mantissa)}e${exponent[0]}${exponent.slice(1).padStart(2, '0')}`
}

export function printDefault({ name, type, defaultValue }: FieldDescriptorProto): string {
  if (type === FieldType.STRING) return quote(defaultValue)
  const bytes = type === FieldType.BYTES ? unescapeBytes(defaultValue) : null
  if (bytes !== null) return `"${escapeBytes(bytes)}"`
  if (/^[\w.+-]+$/.test(defaultValue)) return defaultValue
  throw new SchemaError(`the default value of the field ${name} is invalid`)
}
