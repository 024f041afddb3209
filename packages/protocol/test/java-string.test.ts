import { expect, test } from 'vitest'
import { decodeJavaString } from '../src/java-string.ts'

// The results are those of Java's `new String(bytes, UTF_8)`, with ? for a replacement character.
test.each([
  ['41edb100', 'A?\0'],
  ['edb1', '?'],
  ['eda080', '?'],
  ['eda0bdedb880', '??'],
  ['edbfbfbf41', '??A'],
  ['ededa0ed', '???'],
  ['e282eda0c3bc', '??ü'],
  ['ed9fbf', '\ud7ff'],
  ['e080c0f5', '????'],
  ['efbbbf41', '\ufeffA'],
])('%s is decoded as Java decodes it', (hex, expected) => {
  expect(decodeJavaString(Buffer.from(hex, 'hex'))).toBe(expected.replaceAll('?', '\ufffd'))
})
