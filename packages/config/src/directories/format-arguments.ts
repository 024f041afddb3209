import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quorumCheckpointFileName } from '@trimaran/storage/quorum-checkpoint-name'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'

/**
 * A file next to meta.properties that stores the --standalone, --initial-controllers or
 * --no-initial-controllers of `kafka-storage format`.
 */
const fileName = 'format-arguments'

/** The entries of `log.dirs`, or the default. */
export const configuredLogDirs = (settings: ReadonlyMap<string, string>): readonly string[] =>
  splitList(settings.get('log.dirs') ?? settings.get('log.dir') ?? 'data')

/** The first log directory, which holds the node's identity and journal. */
const resolveDataDirectory = (settings: ReadonlyMap<string, string>): string =>
  configuredLogDirs(settings)[0] ?? ''

export const formatArgumentsPath = (settings: ReadonlyMap<string, string>): string =>
  join(resolveDataDirectory(settings), fileName)

export function readFormatArguments(settings: ReadonlyMap<string, string>): string {
  const path = formatArgumentsPath(settings)
  try {
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : ''
  } catch (error) {
    throw badConfig(`cannot read the initial controllers from ${path}: ${(error as Error).message}`)
  }
}

export const hasJoinedQuorum = (settings: ReadonlyMap<string, string>): boolean =>
  existsSync(join(resolveDataDirectory(settings), quorumCheckpointFileName))

export const noInitialControllersOption = '--no-initial-controllers'

const hasNoInitialControllers = (formatArguments: string): boolean =>
  /(?:^|\s)(?:--no-initial-controllers|-N)(?:\s|$)/.test(formatArguments)

/**
 * Returns whether the directory has been or will be formatted with --no-initial-controllers. As in
 * Kafka, the arguments in the environment have no effect on a directory that is already formatted.
 */
export function mustJoinQuorum(
  settings: ReadonlyMap<string, string>,
  environmentArguments: string,
): boolean {
  if (hasNoInitialControllers(readFormatArguments(settings))) return true
  if (!hasNoInitialControllers(environmentArguments)) return false
  return !existsSync(join(resolveDataDirectory(settings), 'meta.properties'))
}

/** Records --no-initial-controllers from the environment, before the directory is formatted. */
export function saveNoInitialControllers(directory: string): void {
  if (existsSync(join(directory, 'meta.properties'))) return
  createPrivateDirectory(directory)
  writeFileSync(join(directory, fileName), `${noInitialControllersOption}\n`, { flush: true })
}

export function saveFormatArguments(directory: string, text: string): void {
  // `rm -r DIRECTORY/*` leaves this hidden file behind. It is invalid with the new directory id.
  removePathSync(join(directory, quorumCheckpointFileName), { force: true })
  writeFileSync(join(directory, fileName), `${text}\n`, { flush: true })
}
