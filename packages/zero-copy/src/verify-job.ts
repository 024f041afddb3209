import { readSync } from 'node:fs'
import type { DescriptorRange, Job } from '@trimaran/common'
import { areBatchesValid } from '@trimaran/log/batch-scan'

/** Reused for every read, because a scan needs only its latest chunk. */
let buffer = new Uint8Array()

/** Verifies the checksums in a file range. It blocks on the disk, so only a worker runs it. */
export const verifyRange: Job<DescriptorRange, boolean> = {
  name: 'verifyRange',
  run({ data: { fd, position, lengthBytes } }) {
    const read = (from: number, count: number): Uint8Array => {
      if (buffer.length < count) buffer = new Uint8Array(count)
      return buffer.subarray(0, readSync(fd, buffer, 0, count, from))
    }
    return { data: areBatchesValid({ read }, position, position + lengthBytes), bytes: [] }
  },
}
