import { mkdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import type { ScriptContext } from '../script.ts'

/**
 * Returns a sibling of the script's `bin` directory, or a path in the working directory if there is
 * no `bin`.
 */
export function siblingOfBin({ environment }: ScriptContext, name: string): string {
  const bin = environment['TRIMARAN_SCRIPT_DIRECTORY']
  return bin === undefined ? resolve(name) : join(dirname(resolve(bin)), name)
}

/** Creates and returns the directory for application logs: LOG_DIR, as in Kafka, or `logs`. */
export function logDirectory(context: ScriptContext): string {
  const directory = context.environment['LOG_DIR'] ?? siblingOfBin(context, 'logs')
  try {
    mkdirSync(directory, { recursive: true })
  } catch (error) {
    throw new CliError(
      `The log cannot be written to ${directory} (${(error as Error).message}). Set LOG_DIR to a writable directory.`,
    )
  }
  return directory
}
