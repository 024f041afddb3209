import { expect, test } from 'vitest'
import { reserveFetchMemory } from '../src/consumer/fetch-memory.ts'

const MiB = 1024 * 1024

test.each([
  { grantedBytes: 6 * MiB, minBytes: 3 * MiB },
  { grantedBytes: 2 * MiB, minBytes: 2 * MiB },
])('a reservation of $grantedBytes leaves a minimum of $minBytes', ({ grantedBytes, minBytes }) => {
  const requester = { recordRoom: { reserve: () => grantedBytes } }
  const fitted = reserveFetchMemory({ minBytes: 3 * MiB, maxBytes: 8 * MiB }, requester, () => {})
  expect(fitted.request).toEqual({ minBytes, maxBytes: grantedBytes })
})
