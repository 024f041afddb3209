import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { splitList } from './listeners.ts'
import { badConfig } from './notices.ts'

/**
 * A file next to meta.properties that stores the --initial-controllers of `kafka-storage format`.
 */
const fileName = 'format-arguments'

/** The entries of `log.dirs`, or the default. */
export const configuredLogDirs = (settings: ReadonlyMap<string, string>): readonly string[] =>
  splitList(settings.get('log.dirs') ?? settings.get('log.dir') ?? 'data')

/** The first log directory, which holds the node's identity and journal. */
const resolveDataDirectory = (settings: ReadonlyMap<string, string>): string =>
  configuredLogDirs(settings)[0] ?? ''

export function readFormatArguments(settings: ReadonlyMap<string, string>): string {
  const path = join(resolveDataDirectory(settings), fileName)
  try {
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : ''
  } catch (error) {
    throw badConfig(`cannot read the initial controllers from ${path}: ${(error as Error).message}`)
  }
}

export const hasJoinedQuorum = (settings: ReadonlyMap<string, string>): boolean =>
  existsSync(join(resolveDataDirectory(settings), quorumCheckpointFileName))

export function saveFormatArguments(directory: string, text: string): void {
  // `rm -r DIRECTORY/*` leaves this hidden file behind. It is invalid with the new directory id.
  removePathSync(join(directory, quorumCheckpointFileName), { force: true })
  writeFileSync(join(directory, fileName), `${text}\n`)
}
