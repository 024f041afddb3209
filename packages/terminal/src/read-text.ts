import { readFileSync } from 'node:fs'
import { UsageError } from '@trimaran/common/tool'
import { decodeTextFile } from '@trimaran/common/text-file'

/** Reads a user-specified text file, detecting its encoding from the byte-order mark. */
export function readText(file: string): string {
  try {
    return decodeTextFile(readFileSync(file))
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`)
  }
}
