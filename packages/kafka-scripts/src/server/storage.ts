import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemRandom } from '@trimaran/runtime/random'
import { randomUuid } from '@trimaran/common'
import { claimDirectory } from '@trimaran/config/data-directory'
import { saveCredentials, parseCredential } from '@trimaran/config/initial-users'
import { parseProperties } from '@trimaran/config/properties-file'
import { StaticResolver } from '@trimaran/config/provider-references'
import { CliError } from '@trimaran/common/tool'
import { atMostOneOf, selectSubcommand } from '../actions.ts'
import { readText } from '../cluster.ts'
import { flag, repeatable, noEffect, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { resolveDataDirectory, saveFormatArguments } from '@trimaran/config/format-arguments'

const release = '4.3-IV0'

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
  purpose: 'Generates cluster ids and formats data directories: random-uuid, format, info.',
  lastValueWins: true,
  commands,
  options: {
    config: { ...single('The server.properties of the node.'), letter: 'c' },
    'cluster-id': { ...single('The id of the cluster, for format.'), letter: 't' },
    'ignore-formatted': {
      ...flag('Do not fail if the directory is already formatted.'),
      letter: 'g',
    },
    standalone: { ...flag('The node is the only voter of a new quorum.'), letter: 's' },
    'no-initial-controllers': { ...flag('The node joins a quorum.'), letter: 'N' },
    'initial-controllers': {
      ...single('The initial voters: id@host:port:directory,…'),
      letter: 'I',
    },
    'release-version': { ...noEffect(single('There is only one metadata version.')), letter: 'r' },
    feature: {
      ...noEffect(repeatable('Features are finalized when the cluster starts.')),
      letter: 'f',
    },
    'add-scram': {
      ...repeatable('An initial SCRAM user: SCRAM-SHA-512=[name=admin,password=…].'),
      letter: 'S',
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
  // An init container that formats the directory may not have the node's secrets.
  return new StaticResolver(parseProperties(readText(options.require('config')))).properties(key =>
    /^(?:log\.dirs?|(?:node|broker)\.id)$/.test(key),
  )
}

function format(options: ScriptOptions): void {
  atMostOneOf(options, quorumOptions)
  const settings = loadServerProperties(options)
  const clusterId = options.require('cluster-id')
  const resolver = new StaticResolver(settings)
  const credentials = options
    .all('add-scram')
    .map(text => parseCredential('--add-scram', resolver.credential('--add-scram', text)))
  const directory = resolveDataDirectory(settings)
  if (existsSync(join(directory, 'meta.properties'))) {
    if (!options.has('ignore-formatted'))
      throw new CliError(
        `Log directory ${directory} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
      )
    const stored = parseProperties(readText(join(directory, 'meta.properties'))).get('cluster.id')
    if (stored !== clusterId)
      printNotice(`--cluster-id has no effect. ${directory} belongs to the cluster ${stored}.`)
    if (credentials.length > 0)
      printNotice(
        `--add-scram has no effect. ${directory} keeps the users that it was formatted with.`,
      )
    process.stdout.write('All of the log directories are already formatted.\n')
    return
  }
  const nodeId = Number(settings.get('node.id') ?? settings.get('broker.id') ?? 1)
  mkdirSync(directory, { recursive: true })
  if (credentials.length > 0) saveCredentials(directory, credentials)
  claimDirectory(directory, { clusterId, nodeId }, systemRandom())
  const controllers = options.value('initial-controllers')
  if (controllers !== undefined)
    saveFormatArguments(directory, `--initial-controllers ${controllers}`)
  process.stdout.write(
    `Formatting metadata directory ${directory} with metadata.version ${release}.\n`,
  )
}

function info(options: ScriptOptions): number {
  const directory = resolveDataDirectory(loadServerProperties(options))
  if (!existsSync(directory)) {
    process.stdout.write(`Found problem:\n  ${directory} does not exist\n\n`)
    return 1
  }
  const file = join(directory, 'meta.properties')
  process.stdout.write(`Found log directory:\n  ${directory}\n\n`)
  if (!existsSync(file)) {
    process.stdout.write(`Found problem:\n  ${directory} is not formatted.\n\n`)
    return 1
  }
  const stored = [...parseProperties(readFileSync(file, 'utf8'))].toSorted(([a], [b]) =>
    a < b ? -1 : 1,
  )
  const text = stored.map(([key, value]) => `${key}=${value}`).join(', ')
  process.stdout.write(`Found metadata: {${text}}\n\n`)
  return 0
}
