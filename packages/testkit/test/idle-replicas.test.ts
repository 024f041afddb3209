import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const script = join(import.meta.dirname, 'support/idle-replicas.ts')
/** A replica takes 1,600 B, measured to a few percent. The limit is a quarter more. */
const bytesMax = 2_000

/** `test-cluster/bench --only idle` measures the resident memory, which includes code and garbage. */
test(
  'an idle replica takes little of the heap, with its part of the metadata',
  { timeout: 120_000 },
  async () => {
    const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', script])
    expect(Number(stdout)).toBeGreaterThan(300)
    expect(Number(stdout)).toBeLessThan(bytesMax)
  },
)
