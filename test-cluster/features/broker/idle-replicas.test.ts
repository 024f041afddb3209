import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const script = join(import.meta.dirname, 'idle-replicas.ts')
/** A replica uses 1,850 B, measured to within a few percent. */
const bytesMax = 2_000
/** V8 frees unused bytecode at unpredictable times, which changes the result by 500 B. */
const flags = ['--expose-gc', '--no-flush-bytecode']

test('an idle replica uses little heap, including its metadata', { timeout: 120_000 }, async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, script])
  expect(Number(stdout)).toBeGreaterThan(300)
  expect(Number(stdout)).toBeLessThan(bytesMax)
})
