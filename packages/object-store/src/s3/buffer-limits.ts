const mebibyte = 1024 * 1024
/** The allowance for the worker thread itself and the AWS SDK. */
const threadBytes = 32 * mebibyte
/** Enough for two default chunks in flight, and one in each pool. */
const bufferBytesMin = 20 * mebibyte

/**
 * Divides the client's memory among its buffers. Exceeding a limit only delays an upload or forgoes
 * the reuse of a buffer. A downloaded object counts toward the budget of its caller.
 */
export function bufferLimits(memoryBytes: number) {
  const fifth = Math.max(memoryBytes - threadBytes, bufferBytesMin) / 5
  return {
    largeUploadBytes: 2 * fifth,
    smallUploadBytes: fifth,
    // Reusing a few chunk-sized buffers avoids page faults, which cost more than the copy itself.
    spareUploadBytes: Math.min(fifth, 20 * mebibyte),
    reusedDownloadBytes: fifth,
  }
}
