/** The write thread. It executes one batch at a time until it is terminated. */
import { writeSync } from 'node:fs'
import { parentPort, workerData } from 'node:worker_threads'
import { countAt, ownerAt, owners, type WriteBatch } from './write-batch.ts'

/**
 * On a slow file system, the rest of a batch is left to the thread pool after this time. It writes
 * in parallel and times each write, whereas a long batch would look like one slow operation.
 */
const batchTimeMaxMs = 100

const { control, descriptors, positions, sizes, results, bytes } = workerData as WriteBatch

function write(index: number, byteOffset: number, sizeBytes: number): number {
  try {
    return writeSync(descriptors[index] as number, bytes, byteOffset, sizeBytes, positions[index])
  } catch (error) {
    const { errno } = error as NodeJS.ErrnoException
    if (errno === undefined) throw error
    return errno
  }
}

parentPort?.postMessage('ready')
for (;;) {
  while (Atomics.load(control, ownerAt) === owners.loop) Atomics.wait(control, ownerAt, owners.loop)
  const deadlineMs = performance.now() + batchTimeMaxMs
  for (let index = 0, byteOffset = 0; index < (control[countAt] as number); index++) {
    const sizeBytes = sizes[index] as number
    results[index] = write(index, byteOffset, sizeBytes)
    byteOffset += sizeBytes
    if (index % 16 === 15 && performance.now() > deadlineMs) break
  }
  Atomics.store(control, ownerAt, owners.loop)
  Atomics.notify(control, ownerAt)
}
