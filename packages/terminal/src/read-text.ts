import { readFileSync } from 'node:fs'
import { UsageError } from '@trimaran/common/tool'
import { decodeTextFile } from '@trimaran/common/text-file'

/** Reads a user-specified text file, which must be UTF-8. */
export function readText(file: string): string {
  try {
    return decodeTextFile(readFileSync(file))
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`)
  }
}
