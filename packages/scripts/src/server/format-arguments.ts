import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A file beside meta.properties that keeps the --initial-controllers of `kafka-storage format`. */
const fileName = 'format-arguments'

/** The data directory that the settings name, or the server's default. */
export const dataDirectoryOf = (settings: ReadonlyMap<string, string>): string =>
  (settings.get('log.dirs') ?? settings.get('log.dir') ?? 'data').split(',')[0]?.trim() ?? ''

export function formatArgumentsOf(settings: ReadonlyMap<string, string>): string {
  try {
    return readFileSync(join(dataDirectoryOf(settings), fileName), 'utf8').trim()
  } catch {
    return ''
  }
}

export const keepFormatArguments = (directory: string, text: string): void =>
  writeFileSync(join(directory, fileName), `${text}\n`)
