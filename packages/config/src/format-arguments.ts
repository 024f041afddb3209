import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import { badConfig } from './notices.ts'

/** A file beside meta.properties that keeps the --initial-controllers of `kafka-storage format`. */
const fileName = 'format-arguments'

/** The data directory that the settings name, or the server's default. */
export const dataDirectoryOf = (settings: ReadonlyMap<string, string>): string =>
  (settings.get('log.dirs') ?? settings.get('log.dir') ?? 'data').split(',')[0]?.trim() ?? ''

export function formatArgumentsOf(settings: ReadonlyMap<string, string>): string {
  const path = join(dataDirectoryOf(settings), fileName)
  try {
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : ''
  } catch (error) {
    throw badConfig(`cannot read the initial controllers from ${path}: ${(error as Error).message}`)
  }
}

export const hasJoinedQuorum = (settings: ReadonlyMap<string, string>): boolean =>
  existsSync(join(dataDirectoryOf(settings), quorumCheckpointFileName))

export function keepFormatArguments(directory: string, text: string): void {
  // `rm -r DIRECTORY/*` leaves this hidden file behind. It is void under the new directory id.
  rmSync(join(directory, quorumCheckpointFileName), { force: true })
  writeFileSync(join(directory, fileName), `${text}\n`)
}
