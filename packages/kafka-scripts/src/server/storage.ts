import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import { systemRandom } from '@trimaran/runtime/random'
import { ClusterError, randomUuid } from '@trimaran/common'
import {
  checkPrimaryDirectory,
  formatOrVerifyDirectory,
  formatOrVerifySecondaryDirectory,
  storeSecondaryIds,
} from '@trimaran/config/data-directory'
import { actAsOwner } from '@trimaran/config/directory-owner'
import { rejectHungDirectory, resolveLogDirs } from '@trimaran/config/log-dirs'
import { findSecondaryLogDirs, missingLogDirText } from '@trimaran/config/stored-log-dirs'
import { saveCredentials, parseCredential } from '@trimaran/config/initial-users'
import { parseProperties } from '@trimaran/config/properties-file'
import { StaticConfigResolver } from '@trimaran/config/provider-references'
import { CliError } from '@trimaran/common/tool'
import { atMostOneOf, selectSubcommand } from '../actions.ts'
import { readText } from '../cluster.ts'
import { flag, repeatable, noEffect, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import {
  configuredLogDirs,
  noInitialControllersOption,
  saveFormatArguments,
} from '@trimaran/config/format-arguments'

const release = '4.4-IV2'

const quorumOptions = ['standalone', 'no-initial-controllers', 'initial-controllers']
const commands = {
  'random-uuid': {},
  format: {
    required: ['config', 'cluster-id'],
    optional: ['ignore-formatted', ...quorumOptions, 'release-version', 'feature', 'add-scram'],
  },
  info: { required: ['config'] },
}

/** kafka-storage.sh generates cluster ids and formats data directories. */
export const storage: Script = {
  isOfflineTool: true,
  purpose: 'Generates cluster ids and formats data directories: random-uuid, format, info.',
  lastValueWins: true,
  commands,
  options: {
    config: { ...single('The server.properties of the node.'), shortName: 'c' },
    'cluster-id': { ...single('The id of the cluster, for format.'), shortName: 't' },
    'ignore-formatted': {
      ...flag('Do not fail if the directory is already formatted.'),
      shortName: 'g',
    },
    standalone: { ...flag('The node is the only voter of a new quorum.'), shortName: 's' },
    'no-initial-controllers': { ...flag('The node joins a quorum.'), shortName: 'N' },
    'initial-controllers': {
      ...single('The initial voters: id@host:port:directory,…'),
      shortName: 'I',
    },
    'release-version': {
      ...noEffect(single('There is only one metadata version.')),
      shortName: 'r',
    },
    feature: {
      ...noEffect(repeatable('Features are finalized when the cluster starts.')),
      shortName: 'f',
    },
    'add-scram': {
      ...repeatable('An initial SCRAM user: SCRAM-SHA-512=[name=admin,password=…].'),
      shortName: 'S',
    },
  },
  run: async options => {
    const command = selectSubcommand(options, commands)
    if (command === 'random-uuid') process.stdout.write(`${randomUuid(systemRandom())}\n`)
    else if (command === 'format') format(options)
    else return info(options)
    return 0
  },
}

function loadServerProperties(options: ScriptOptions): ReadonlyMap<string, string> {
  // Resolve config provider references only in the keys that formatting needs, because an init
  // container that formats the directory may not have the node's secrets.
  return new StaticConfigResolver(parseProperties(readText(options.require('config')))).properties(
    key =>
      /^(?:log\.dirs?|metadata\.log\.dir|replaced\.log\.dir\.ids|(?:node|broker)\.id)$/.test(key),
  )
}

/**
 * Returns the log directories, both as absolute paths (`logDirs`) and as written in the config file
 * (`directories`), for the output. The primary directory is the first one, which also holds the
 * node's identity.
 */
function readLogDirs(settings: ReadonlyMap<string, string>) {
  const entries = configuredLogDirs(settings)
  const [first] = entries
  if (first === undefined) throw new CliError('log.dirs is empty. Set it to the data directory.')
  const logDirs = resolveLogDirs(entries, settings.get('metadata.log.dir') ?? first)
  for (const path of logDirs) rejectHungDirectory(path)
  const directories = logDirs.map(path => entries.find(entry => resolve(entry) === path) ?? path)
  const replacedLogDirIds =
    settings
      .get('replaced.log.dir.ids')
      ?.split(',')
      .map(id => id.trim()) ?? []
  return { primaryDirectory: first, directories, logDirs, replacedLogDirIds }
}

const isFormatted = (directory: string): boolean => existsSync(join(directory, 'meta.properties'))

function printFormatting(kind: 'metadata' | 'data', directory: string): void {
  process.stdout.write(
    `Formatting ${kind} directory ${directory} with metadata.version ${release}.\n`,
  )
}

function writeAsOwner<T>(directory: string, write: () => T): T {
  const session = actAsOwner([directory])
  try {
    return write()
  } finally {
    session?.end()
  }
}

function format(options: ScriptOptions): void {
  atMostOneOf(options, quorumOptions)
  const settings = loadServerProperties(options)
  const clusterId = options.require('cluster-id')
  const resolver = new StaticConfigResolver(settings)
  const credentials = options
    .all('add-scram')
    .map(text => parseCredential('--add-scram', resolver.credential('--add-scram', text)))
  const config = readLogDirs(settings)
  const { primaryDirectory: directory, directories } = config
  const formatted = directories.filter(isFormatted)
  if (formatted.length > 0 && !options.has('ignore-formatted'))
    throw new CliError(
      `Log directory ${formatted[0]} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    )
  const secondaryDirsClusterId = checkPrimaryDirectory(config)
  const nodeId = Number(settings.get('node.id') ?? settings.get('broker.id') ?? 1)
  if (formatted.includes(directory)) {
    const stored = parseProperties(readText(join(directory, 'meta.properties'))).get('cluster.id')
    if (stored !== clusterId)
      printNotice(`--cluster-id has no effect. ${directory} belongs to the cluster ${stored}.`)
    if (credentials.length > 0)
      printNotice(
        `--add-scram has no effect. ${directory} keeps the users that it was formatted with.`,
      )
  } else {
    if ((secondaryDirsClusterId ?? clusterId) !== clusterId)
      throw new CliError(
        `${formatted[0]} belongs to the cluster ${secondaryDirsClusterId}. Pass that as --cluster-id.`,
      )
    const primary = writeAsOwner(directory, () => {
      createPrivateDirectory(directory)
      if (credentials.length > 0) saveCredentials(directory, credentials)
      return formatOrVerifyDirectory(directory, { clusterId, nodeId }, systemRandom())
    })
    // A recovery of the quorum must not overlook the directories that have outlived the first.
    const survivorIds = findSecondaryLogDirs(config).present.map(({ id }) => id)
    writeAsOwner(directory, () => {
      storeSecondaryIds(directory, primary, survivorIds)
      const controllers = options.value('initial-controllers')
      if (controllers !== undefined)
        saveFormatArguments(directory, `--initial-controllers ${controllers}`)
      if (options.has('standalone')) saveFormatArguments(directory, '--standalone')
      if (options.has('no-initial-controllers'))
        saveFormatArguments(directory, noInitialControllersOption)
    })
    printFormatting('metadata', directory)
  }
  if (formatted.length === directories.length)
    process.stdout.write('All of the log directories are already formatted.\n')
  else formatSecondaries(config, nodeId)
}

function formatSecondaries(config: ReturnType<typeof readLogDirs>, nodeId: number): void {
  const [missing] = findSecondaryLogDirs(config).missing
  const primary = writeAsOwner(config.primaryDirectory, () =>
    formatOrVerifyDirectory(config.primaryDirectory, { clusterId: null, nodeId }, systemRandom()),
  )
  for (const directory of config.directories.filter(each => !isFormatted(each))) {
    // While a previously formatted directory is missing, format no new one: the empty path may be
    // the mount point of the missing disk. This is not an error, because scripts format before each
    // start, and the node can serve its other directories.
    if (missing !== undefined) {
      printNotice(`${directory} was not formatted. ${missingLogDirText(missing)}`)
      continue
    }
    writeAsOwner(directory, () =>
      formatOrVerifySecondaryDirectory(directory, primary, systemRandom()),
    )
    printFormatting('data', directory)
  }
}

function info(options: ScriptOptions): number {
  const config = readLogDirs(loadServerProperties(options))
  const printList = (singular: string, plural: string, items: readonly string[]): void => {
    if (items.length > 0)
      process.stdout.write(
        `Found ${items.length === 1 ? singular : plural}:\n  ${items.join('\n  ')}\n\n`,
      )
  }
  const directories = config.directories.toSorted()
  printList('log directory', 'log directories', directories.filter(existsSync))
  const formatted = config.directories.find(isFormatted)
  if (formatted !== undefined) {
    const text = [...parseProperties(readFileSync(join(formatted, 'meta.properties'), 'utf8'))]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, value]) => `${key}=${value}`)
      .join(', ')
    process.stdout.write(`Found metadata: {${text}}\n\n`)
  }
  const problems = directories
    .filter(each => !isFormatted(each))
    .map(each => `${each} ${existsSync(each) ? 'is not formatted.' : 'does not exist'}`)
  try {
    checkPrimaryDirectory(config)
    problems.push(...findSecondaryLogDirs(config).missing.map(missingLogDirText))
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    problems.push(error.message)
  }
  printList('problem', 'problems', problems)
  return problems.length > 0 ? 1 : 0
}
