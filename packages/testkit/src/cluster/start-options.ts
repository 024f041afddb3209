/** Validates the options of `startCluster`. */
import { kindOfKey, nearestKey } from '@trimaran/config/known-keys'
import * as v from 'valibot'
import {
  allOptional,
  booleanRule,
  expecting,
  fields,
  integer,
  nonEmptyString,
  oneOf,
  reportProblems,
  validateOptions,
} from '../support/arguments.ts'
import { configs, list, timing } from './api/schemas.ts'
import type { StartClusterOptions } from './options.ts'
import { findIneffectiveSecurity, securityFields } from '../security.lazy.ts'

const directory = nonEmptyString('a directory path')
const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']

const rules = allOptional<StartClusterOptions>({
  nodes: integer('a positive integer', 1),
  inMemory: booleanRule,
  directory,
  logDirs: integer('an integer from 1 to 32', 1, 32),
  host: oneOf(['127.0.0.1', '0.0.0.0']),
  ports: list('an array of ports', integer('a port', 0, 65_535)),
  config: configs,
  timing,
  security: v.lazy(value => (typeof value === 'boolean' ? booleanRule : securityFields)),
  console: booleanRule,
  registry: booleanRule,
  tieredStorage: expecting(
    'true, false or { directory: PATH }',
    v.union([v.boolean(), fields({ directory })]),
  ),
  logLevel: oneOf(logLevels),
})

function findKeyProblem(key: string): string[] {
  if (key === 'log.dirs') return ['log.dirs has no effect; use the options directory and logDirs']
  if (kindOfKey(key) !== 'unknown') return []
  const nearest = nearestKey(key)
  return [`unknown broker config '${key}'${nearest === null ? '' : `, use '${nearest}'`}`]
}

export function checkStartOptions(options: StartClusterOptions): void {
  validateOptions('startCluster', rules, options)
  const { inMemory = true, config = {}, security } = options
  const problems = Object.keys(config).flatMap(findKeyProblem)
  if (typeof security === 'object') problems.push(...findIneffectiveSecurity(security))
  if (inMemory === (options.directory !== undefined))
    problems.push(`directory ${inMemory ? 'requires' : 'is required with'} inMemory: false`)
  reportProblems('startCluster', problems)
}
