import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

test('the failover example in the manual matches the tested file', () => {
  expect(read('docs/testing/fault-injection.md')).toContain(read('examples/leader-kill.test.ts'))
})
