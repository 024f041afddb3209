import { readSync } from 'node:fs'
import type { Job } from '@trimaran/common'
import type { VerificationRange } from '@trimaran/log'
import { verifyBatches } from '@trimaran/log/range-check'

/** Reused for every read, because a verification needs only its latest chunk. */
let buffer = new Uint8Array()

/** Verifies the batches in a file range. It blocks on the disk, so only a worker runs it. */
function verifyFileRange({ fd, batches }: VerificationRange): boolean {
  let [start, end] = [0, 0]
  const read = (position: number, lengthBytes: number): Uint8Array => {
    // A chunk usually ends within a batch. Moving that part is cheaper than reading it again.
    const keptBytes = position < start ? 0 : Math.min(Math.max(end - position, 0), lengthBytes)
    const kept = buffer.subarray(position - start, position - start + keptBytes)
    if (buffer.length < lengthBytes) buffer = new Uint8Array(lengthBytes)
    buffer.set(kept)
    start = position
    end = position + keptBytes
    end += readSync(fd, buffer, keptBytes, lengthBytes - keptBytes, end)
    return buffer.subarray(0, end - start)
  }
  return verifyBatches(read, batches)
}

export const verifyRange: Job<VerificationRange, boolean> = {
  name: 'verifyRange',
  run: ({ data }) => ({ data: verifyFileRange(data), bytes: [] }),
}
