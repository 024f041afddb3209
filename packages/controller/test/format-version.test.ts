import { expect, test } from 'vitest'
import { assertReadable } from '../src/configs/format-version.ts'

test('a record of a newer format than the cluster has is never written, except the format upgrade', () => {
  expect(() => assertReadable(0, { kind: 'noOp' })).toThrow('requires a newer format version')
  expect(() => assertReadable(1, { kind: 'noOp' })).not.toThrow()
  expect(() => assertReadable(1, { kind: 'formatVersion', version: 2 })).not.toThrow()
})
