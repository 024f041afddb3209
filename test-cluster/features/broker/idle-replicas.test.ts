import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const script = join(import.meta.dirname, 'idle-replicas.ts')
/** A replica uses 1,600 B, measured to within a few percent. The limit adds 25%. */
const bytesMax = 2_000

test('an idle replica uses little heap, including its metadata', { timeout: 120_000 }, async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', script])
  expect(Number(stdout)).toBeGreaterThan(300)
  expect(Number(stdout)).toBeLessThan(bytesMax)
})
