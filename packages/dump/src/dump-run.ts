import { printableJson } from '@trimaran/common/printable'
import type { DumpItem } from './dump-items.ts'
import { itemLine } from './item-lines.ts'
import type { TextOutput } from './text-output.ts'

export interface DumpLogOptions {
  readonly json?: boolean
  /** Shows the contents of records; `deep` alone shows their sizes. */
  readonly printData?: boolean
  readonly deep?: boolean
  readonly skipRecordMetadata?: boolean
  readonly fromOffset?: number
  readonly maxBatches?: number
  readonly verifyIndexOnly?: boolean
  readonly indexSanityCheck?: boolean
  readonly metadata?: boolean
}

/** The state of one dump: its options, its output, and the batches and problems so far. */
export class DumpContext {
  readonly options: DumpLogOptions
  problemCount = 0
  #batchesLeft: number
  readonly #output: TextOutput
  readonly #line: (item: DumpItem) => string

  constructor(options: DumpLogOptions, output: TextOutput) {
    this.options = options
    this.#output = output
    this.#batchesLeft = options.maxBatches ?? Infinity
    this.#line = options.json === true ? item => printableJson(JSON.stringify(item)) : itemLine
  }

  get checksIndexes(): boolean {
    return this.options.verifyIndexOnly === true || this.options.indexSanityCheck === true
  }

  get isDone(): boolean {
    return this.#batchesLeft <= 0
  }

  print(item: DumpItem): void {
    if (item.kind === 'batch') this.countBatch()
    if (item.kind === 'problem') this.problemCount++
    this.#output.line(this.#line(item))
  }

  /** `--max-batches` counts an entry of the metadata log as a batch. */
  countBatch(): void {
    this.#batchesLeft--
  }

  reportProblem(path: string, position: number | null, problem: string): void {
    this.print({ kind: 'problem', path, position, problem })
  }

  /** True if the caller must wait for the output to drain, to keep memory use bounded. */
  get needsFlush(): boolean {
    return this.#output.isFull
  }

  async flush(): Promise<void> {
    await this.#output.flush()
  }
}
