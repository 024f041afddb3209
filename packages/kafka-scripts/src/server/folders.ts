import { mkdirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import type { ScriptContext } from '../script.ts'

/** Returns a folder beside the `bin` that holds the script. Without a `bin` it is in the working directory. */
export function besideBin({ environment }: ScriptContext, name: string): string {
  const bin = environment['TRIMARAN_SCRIPT_DIRECTORY']
  return bin === undefined ? resolve(name) : join(dirname(resolve(bin)), name)
}

/** Creates and returns LOG_DIR, as in Kafka, or else `logs`. */
export function logDirectory(context: ScriptContext): string {
  const directory = context.environment['LOG_DIR'] ?? besideBin(context, 'logs')
  try {
    mkdirSync(directory, { recursive: true })
  } catch (error) {
    throw new CliError(
      `The log cannot be written to ${directory} (${(error as Error).message}); LOG_DIR names another directory.`,
    )
  }
  return directory
}
