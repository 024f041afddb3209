import { readSync } from 'node:fs'
import type { Job } from '@trimaran/common'
import type { VerificationRange } from '@trimaran/log'
import { canSendUnchanged } from '@trimaran/log/batch-scan'

/** Reused for every read, because a scan needs only its latest chunk. */
let buffer = new Uint8Array()

/** Verifies the batches in a file range. It blocks on the disk, so only a worker runs it. */
export const verifyRange: Job<VerificationRange, boolean> = {
  name: 'verifyRange',
  run({ data: { fd, batches } }) {
    const read = (from: number, count: number): Uint8Array => {
      if (buffer.length < count) buffer = new Uint8Array(count)
      return buffer.subarray(0, readSync(fd, buffer, 0, count, from))
    }
    return { data: canSendUnchanged({ read }, batches), bytes: [] }
  },
}
