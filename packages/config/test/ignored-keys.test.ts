import { expect, test } from 'vitest'
import { ignoredKeyWarnings } from '../src/keys/ignored-keys.ts'

test('a dynamic update of a key that is read only at startup gets a warning', () => {
  expect(ignoredKeyWarnings(['zero.copy.enable', 'log.retention.ms', 'super.users'])).toEqual([
    expect.stringContaining('zero.copy.enable is ignored. Set the key'),
    expect.stringContaining('super.users is ignored, so access has not changed.'),
  ])
})
