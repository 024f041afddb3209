/**
 * The broker logger resource of the config APIs (KIP-412). A node reads and changes only its own
 * levels, in memory, so these requests need no controller. The error messages match Kafka's.
 */
import type { LoggerName, LogLevel, LogLevels } from '@trimaran/common'
import {
  configSources,
  type CallOutcome,
  type ControllerRequests,
  type DescribedConfig,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { logChange } from './audit-log.ts'
import type { AdminContext } from '../dispatch/context.ts'

type ConfigChange =
  ControllerRequests['alterConfigs']['request']['resources'][number]['changes'][number]

/** Kafka's names for each logger. A name is listed only if our logger covers the same subject. */
const kafkaNames: Readonly<Record<Exclude<LoggerName, 'root'>, readonly string[]>> = {
  authorizer: ['kafka.authorizer.logger'],
  controller: ['kafka.controller', 'org.apache.kafka.controller'],
  groups: ['kafka.coordinator.group', 'org.apache.kafka.coordinator.group'],
  links: [],
  log: ['kafka.log'],
  network: ['kafka.network'],
  partitions: ['state.change.logger'],
  quorum: ['org.apache.kafka.raft'],
  registry: [],
  replication: [],
  requests: ['kafka.request.logger'],
  shares: [],
  tiering: [],
  transactions: ['kafka.coordinator.transaction'],
}

const loggersByName = (): ReadonlyMap<string, LoggerName> =>
  new Map([
    ['root', 'root'],
    ...Object.entries(kafkaNames).flatMap(([logger, names]) =>
      [`trimaran.${logger}`, ...names].map(name => [name, logger as LoggerName] as const),
    ),
  ])

const levelNames = ['DEBUG', 'ERROR', 'FATAL', 'INFO', 'TRACE', 'WARN']

function levelText(levels: LogLevels, logger: LoggerName): string {
  const level = levels.levelOf(logger)
  return level === 'silent' ? 'OFF' : level.toUpperCase()
}

const invalidRequest = (errorMessage: string): CallOutcome => ({
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage,
})
const invalidConfig = (errorMessage: string): CallOutcome => ({
  errorCode: errorCodes.INVALID_CONFIG,
  errorMessage,
})
const noLogLevels = invalidRequest('The program that embeds this node controls its log levels.')

const isInteger = (text: string): boolean => /^[+-]?\d{1,10}$/.test(text)

export function describeLoggers(
  resourceName: string,
  { nodeId, logLevels }: AdminContext,
): readonly DescribedConfig[] | CallOutcome {
  if (resourceName === '') return invalidRequest('Broker id must not be empty')
  if (!isInteger(resourceName))
    return invalidRequest(`Broker id must be an integer, but it is: ${resourceName}`)
  if (Number(resourceName) !== nodeId)
    return invalidRequest(`Unexpected broker id, expected ${nodeId} but received ${resourceName}`)
  if (logLevels === undefined) return noLogLevels
  return [...loggersByName()].map(([name, logger]) => ({
    name,
    value: levelText(logLevels, logger),
    readOnly: false,
    source: configSources.DYNAMIC_BROKER_LOGGER_CONFIG,
    isSensitive: false,
    synonyms: [],
    configType: 0,
    documentation: '',
  }))
}

interface LevelChange {
  readonly name: string
  readonly logger: LoggerName
  /** Null makes the logger follow `root`. */
  readonly level: LogLevel | null
}

function parseChanges(changes: readonly ConfigChange[]): LevelChange[] | CallOutcome {
  const loggers = loggersByName()
  const parsed: LevelChange[] = []
  for (const { name, operation, value } of changes) {
    if (operation === 'append' || operation === 'subtract')
      return invalidRequest(
        `${operation.toUpperCase()} operation is not allowed for the BROKER_LOGGER resource`,
      )
    const logger = loggers.get(name)
    if (logger === undefined) return invalidConfig(`Logger ${name} does not exist!`)
    if (value === null && logger === 'root')
      return invalidRequest('Removing the log level of the root logger is not allowed')
    if (value !== null && !levelNames.includes(value))
      return invalidConfig(
        `Cannot set the log level of ${name} to ${value} as it is not a supported log level. Valid log levels are ${levelNames.join(', ')}`,
      )
    const level = value === null ? null : (value.toLowerCase() as LogLevel)
    const conflict = parsed.find(each => each.logger === logger && each.level !== level)
    if (conflict !== undefined)
      return invalidConfig(`${conflict.name} and ${name} are the same logger. Set only one.`)
    parsed.push({ name, logger, level })
  }
  return parsed
}

/** Applies all of the changes, or none. */
export function alterLoggers(
  resourceName: string,
  changes: readonly ConfigChange[],
  validateOnly: boolean,
  context: AdminContext,
): CallOutcome {
  const { nodeId, logLevels } = context
  if (!isInteger(resourceName))
    return invalidRequest(`Node id must be an integer, but it is: ${resourceName}`)
  if (Number(resourceName) !== nodeId)
    return invalidRequest(`Unexpected node id. Expected ${nodeId}, but received ${resourceName}`)
  if (logLevels === undefined) return noLogLevels
  const parsed = parseChanges(changes)
  if (!Array.isArray(parsed)) return parsed
  if (!validateOnly) apply(parsed, logLevels, context)
  return { errorCode: errorCodes.NONE, errorMessage: null }
}

function apply(changes: readonly LevelChange[], levels: LogLevels, context: AdminContext): void {
  const names = changes.map(({ name }) => name)
  const logged = changes.map(({ name, logger, level }) => ({
    name,
    before: levelText(levels, logger),
    value: level?.toUpperCase() ?? null,
  }))
  const audit = (): void => logChange(context, 'log levels changed', names, { changes: logged })
  // A change that silences the log must not hide its own audit line.
  const isLoggedBefore = levels.isEnabled('info')
  if (isLoggedBefore) audit()
  for (const { logger, level } of changes) {
    if (level === null) levels.unset(logger)
    else levels.set(logger, level)
  }
  if (!isLoggedBefore) audit()
}
