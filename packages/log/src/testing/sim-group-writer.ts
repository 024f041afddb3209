import { totalLength } from '@trimaran/common'
import type { AsyncFile, GroupWriter, GroupWriteResult, Random } from '@trimaran/common'
import type { SimDisk } from './sim-disk.ts'

/** Small, so that a simulation with few logs fills groups and also writes individually. */
const appendsMax = 4
const appendBytesMax = 1024
const shortWriteOneIn = 20

const firstHalf = (bytes: Uint8Array): Uint8Array => bytes.subarray(0, bytes.length >> 1)

interface StagedAppend {
  readonly file: AsyncFile
  readonly parts: readonly Uint8Array[]
}

/** The group writes of a `SimDisk`. A crash can leave any subset of a group written. */
export class SimGroupWriter implements GroupWriter {
  /** A crash before a short write is repeated leaves a torn tail. */
  hasShortWrites = true
  readonly #disk: SimDisk
  readonly #random: Random
  readonly #afterIteration: (submit: () => void) => void
  readonly #staged: StagedAppend[] = []

  constructor(disk: SimDisk, random: Random, afterIteration: (submit: () => void) => void) {
    this.#disk = disk
    this.#random = random
    this.#afterIteration = afterIteration
  }

  accepts(sizeBytes: number): boolean {
    return sizeBytes <= appendBytesMax
  }

  get isFull(): boolean {
    return this.#staged.length === appendsMax
  }

  schedule(stage: () => void): void {
    const { incarnation } = this.#disk
    this.#afterIteration(() => {
      if (this.#disk.incarnation === incarnation) stage()
    })
  }

  stage(file: AsyncFile, parts: readonly Uint8Array[]): boolean {
    this.#staged.push({ file, parts })
    return true
  }

  async submit(): Promise<GroupWriteResult> {
    const result = { writtenBytes: 0, unwritten: new Map<number, Error | null>() }
    const write = async ({ file, parts }: StagedAppend, index: number): Promise<void> => {
      const isShort = this.#random.between(1, shortWriteOneIn) === 1 && this.hasShortWrites
      const written = isShort ? parts.slice(0, 1).map(firstHalf) : parts
      try {
        await file.appendAsync(written)
        if (isShort) result.unwritten.set(index, null)
        else result.writtenBytes += totalLength(parts)
      } catch (error) {
        result.unwritten.set(index, error as Error)
      }
    }
    await Promise.all(this.#staged.splice(0).map(write))
    return result
  }
}
