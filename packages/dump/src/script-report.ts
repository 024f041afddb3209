import { resolve } from 'node:path'
import type { OffsetGaps } from './offset-gaps.ts'
import type { TextOutput } from './text-output.ts'

/**
 * The inconsistencies that `kafka-dump-log.sh` prints to standard error after the last file, in
 * this order.
 */
export class DumpLogErrors {
  readonly #indexMismatches = new Map<string, Map<number, number>>()
  readonly #timeMismatches = new Map<string, string[]>()
  readonly #timesOutOfOrder = new Map<string, string[]>()
  readonly #notFound = new Map<string, string[]>()
  readonly #gaps: [string, OffsetGaps][] = []

  indexMismatch(path: string, indexOffset: number, logOffset: number): void {
    getOrCreate(this.#indexMismatches, path, () => new Map()).set(indexOffset, logOffset)
  }

  timeMismatch(path: string, indexMs: bigint, logMs: bigint): void {
    const text = `  Index timestamp: ${indexMs}, log timestamp: ${logMs}`
    getOrCreate(this.#timeMismatches, path, () => []).push(text)
  }

  timeOutOfOrder(path: string, indexMs: bigint, previousMs: bigint): void {
    const text = `  Index timestamp: ${indexMs}, Previously indexed timestamp: ${previousMs}`
    getOrCreate(this.#timesOutOfOrder, path, () => []).push(text)
  }

  notFound(path: string, indexOffset: number, logOffset: number): void {
    const text = `Indexed offset: ${indexOffset}, found log offset: ${logOffset}`
    getOrCreate(this.#notFound, path, () => []).push(text)
  }

  gaps(path: string, gaps: OffsetGaps): void {
    if (!gaps.isEmpty) this.#gaps.push([path, gaps])
  }

  async print(output: TextOutput): Promise<void> {
    for (const [path, mismatches] of this.#indexMismatches) {
      output.line(`Mismatches in :${resolve(path)}`)
      for (const [indexOffset, logOffset] of [...mismatches].toSorted(([a], [b]) => b - a)) {
        output.line(`  Index offset: ${indexOffset}, log offset: ${logOffset}`)
      }
    }
    this.#printLines('Found timestamp mismatch in :', this.#timeMismatches, output)
    this.#printLines('Found out of order timestamp in :', this.#timesOutOfOrder, output)
    this.#printLines('The following indexed offsets are not found in :', this.#notFound, output)
    for (const [path, gaps] of this.#gaps) {
      output.line(`Non-consecutive offsets in ${resolve(path)}`)
      for (const [offset, next] of gaps.sorted()) {
        output.line(`  ${offset} is followed by ${next}`)
        if (output.isFull) await output.flush()
      }
    }
  }

  #printLines(
    title: string,
    linesByPath: ReadonlyMap<string, readonly string[]>,
    output: TextOutput,
  ): void {
    for (const [path, lines] of linesByPath) {
      output.line(`${title}${resolve(path)}`)
      for (const line of lines) output.line(line)
    }
  }
}

function getOrCreate<T>(entries: Map<string, T>, path: string, create: () => T): T {
  const found = entries.get(path) ?? create()
  entries.set(path, found)
  return found
}
