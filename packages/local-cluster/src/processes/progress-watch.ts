import { progressTimeoutMs } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { type NodeProgress, readProgress } from './progress-file.ts'
import { logFile, nodeDirectory } from './state.ts'

const pollIntervalMs = 500

/** Prints the progress of starting or stopping nodes to stderr, and measures its absence. */
export class ProgressWatch {
  readonly #directory: string
  readonly #seen: Map<number, NodeProgress | null>
  readonly #timer = setInterval(() => this.#poll(), pollIntervalMs)
  #idlePolls = 0

  constructor(directory: string, ids: readonly number[]) {
    this.#directory = directory
    this.#seen = new Map(ids.map(id => [id, readProgress(nodeDirectory(directory, id))]))
  }

  /** The time since any node made progress. It excludes a suspension of this process or machine. */
  get idleMs(): number {
    return this.#idlePolls * pollIntervalMs
  }

  close(): void {
    clearInterval(this.#timer)
    this.#poll()
  }

  #poll(): void {
    this.#idlePolls++
    for (const [id, seen] of this.#seen) {
      const progress = readProgress(nodeDirectory(this.#directory, id))
      if (progress === null || progress.id === seen?.id) continue
      this.#seen.set(id, progress)
      this.#idlePolls = 0
      process.stderr.write(
        progress.phase === 'stuck'
          ? `Node ${id} aborted its shutdown after ${formatDuration(progressTimeoutMs)} without progress in ${progress.text}. Its next start recovers the logs. See ${logFile(this.#directory, id)}.\n`
          : `Node ${id} is ${progress.phase}: ${progress.text}\n`,
      )
    }
  }
}
