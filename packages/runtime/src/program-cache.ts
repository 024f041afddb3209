/**
 * Keeps the machine code of Node.js and its libraries in the page cache while a node writes a lot.
 *
 * Sustained writes evict the code that runs rarely or has not run yet. The event loop then takes a
 * major page fault, whose read can wait for seconds behind the writeback. Reading the code in the
 * thread pool restores missing pages and marks the others as recently used, without adding to the
 * resident memory. `mlock` would need privileges, because the usual limit is 8 MiB.
 */
import { open, readFile } from 'node:fs/promises'
import type { MemoryBudgets } from './memory-budgets.ts'

const mebibyte = 1024 * 1024
/** The code has about 120 MB, which would displace too many records in a smaller container. */
const memoryLimitBytesMin = 1024 * mebibyte
/** The first pass should end before the kernel starts its writeback. */
const firstPassBytes = 64 * mebibyte
/** Pages age as new ones are written. A pass takes about 2% of the CPU time of these writes. */
const bytesBetweenPasses = 512 * mebibyte
const checkIntervalMs = 1_000
/** The unit of `ru_oublock`, which Linux counts when the process dirties a page. */
const blockBytes = 512

interface FileRange {
  readonly path: string
  readonly position: number
  readonly lengthBytes: number
}

/** Only Linux is supported. Call it only in a dedicated node process. */
export function keepProgramCached({ limitBytes }: Pick<MemoryBudgets, 'limitBytes'>): void {
  if (process.platform !== 'linux' || limitBytes < memoryLimitBytesMin) return
  let nextPassBytes = firstPassBytes
  const timer = setInterval(() => {
    const writtenBytes = (process.resourceUsage?.().fsWrite ?? 0) * blockBytes
    if (writtenBytes < nextPassBytes) return
    // A pass that waits for the disk must not occupy more than one thread.
    nextPassBytes = Infinity
    void readProgram().then(() => (nextPassBytes = writtenBytes + bytesBetweenPasses))
  }, checkIntervalMs)
  timer.unref()
}

/** A sandbox may hide /proc, and an upgrade may have removed a file. Neither is a fault. */
async function readProgram(): Promise<void> {
  const maps = await readFile('/proc/self/maps', 'utf8').catch(() => '')
  const buffer = Buffer.allocUnsafeSlow(mebibyte)
  for (const range of programRanges(maps)) await readRange(range, buffer).catch(() => {})
}

/**
 * Returns the read-only mappings of the files that contain code. Data files are left out, because
 * closing a file releases all POSIX locks that the process holds on it.
 */
function programRanges(maps: string): FileRange[] {
  const mappings = maps.matchAll(/^(\w+)-(\w+) r-(.)p (\w+) \S+ \d+ +(\/.*)$/gm)
  const ranges = Array.from(mappings, ([, start, end, access, position, path = '']) => ({
    path,
    position: Number(`0x${position}`),
    lengthBytes: Number(`0x${end}`) - Number(`0x${start}`),
    isCode: access === 'x',
  }))
  const programs = new Set(ranges.filter(({ isCode }) => isCode).map(({ path }) => path))
  return ranges.filter(({ path }) => programs.has(path))
}

async function readRange(
  { path, position, lengthBytes }: FileRange,
  buffer: Buffer,
): Promise<void> {
  const file = await open(path)
  try {
    for (let done = 0; done < lengthBytes; done += buffer.length)
      await file.read(buffer, 0, Math.min(buffer.length, lengthBytes - done), position + done)
  } finally {
    await file.close()
  }
}
