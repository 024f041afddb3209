/**
 * Keeps a node's program in Linux's page cache while the disk has a backlog.
 *
 * The kernel reads a page of program code when it is first run. Logs that are written without a rest push unused pages
 * out of the cache, so the first deletion of a segment, or any other rare work, makes the event loop wait for the disk
 * behind all those writes. The thread pool can wait for it without harm. Pages that it reads do not count as the
 * node's memory, and all processes of the same program share them.
 */
import { open, readFile } from 'node:fs/promises'

const lookEveryMs = 3_000
/** A read takes some 60 ms of processor time, and has to come before the kernel takes the pages for idle. */
const readEveryMs = 20_000
/** A slow disk needs a second for this, and an idle machine has a few MB. */
const backlogBytesMin = 32 * 1024 * 1024
const chunkBytes = 256 * 1024

export class ProgramCache {
  readonly #procDirectory: string
  #readMs = Number.NEGATIVE_INFINITY
  #isLooking = false

  constructor(procDirectory = '/proc') {
    this.#procDirectory = procDirectory
  }

  watch(): void {
    if (process.platform !== 'linux') return
    setInterval(() => void this.look(performance.now()), lookEveryMs).unref()
  }

  /** Reads the program if that is due, and resolves with the bytes read. */
  async look(nowMs: number): Promise<number> {
    if (this.#isLooking || nowMs - this.#readMs < readEveryMs) return 0
    this.#isLooking = true
    try {
      if (backlogBytes(await this.#text('meminfo')) < backlogBytesMin) return 0
      this.#readMs = nowMs
      const chunk = Buffer.allocUnsafeSlow(chunkBytes)
      let readBytes = 0
      for (const path of programFiles(await this.#text('self/maps'))) {
        // A file that an upgrade has just removed cannot be read, and the node works without the read.
        readBytes += await readThrough(path, chunk).catch(() => 0)
      }
      return readBytes
    } finally {
      this.#isLooking = false
    }
  }

  /** The text is empty where a sandbox hides the file. */
  #text(name: string): Promise<string> {
    return readFile(`${this.#procDirectory}/${name}`, 'utf8').catch(() => '')
  }
}

/** Returns what all processes of the machine have written and the disks have not taken yet. */
function backlogBytes(meminfo: string): number {
  const lines = [...meminfo.matchAll(/^(?:Dirty|Writeback): +(\d+) kB$/gm)]
  return lines.reduce((sum, [, kibibytes]) => sum + Number(kibibytes) * 1024, 0)
}

/** Returns the files that have executable pages: Node, its libraries and its addons. proc_pid_maps(5) has the format. */
function programFiles(maps: string): ReadonlySet<string> {
  const lines = [...maps.matchAll(/^\S+ r-xp \S+ \S+ \d+ +(\/.*)$/gm)]
  return new Set(lines.map(([, path = '']) => path))
}

async function readThrough(path: string, chunk: Uint8Array): Promise<number> {
  const file = await open(path)
  try {
    let position = 0
    for (;;) {
      const { bytesRead } = await file.read(chunk, 0, chunk.length, position)
      if (bytesRead === 0) return position
      position += bytesRead
    }
  } finally {
    await file.close()
  }
}
