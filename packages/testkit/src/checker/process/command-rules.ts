/** Validates the options of `run({ command })`. */
import { types } from 'node:util'
import {
  durationRule,
  isObject,
  mustBe,
  nonEmptyString,
  optional,
  recordOf,
  validateOptions,
} from '../../support/arguments.ts'
import type { CommandApplication } from './types.ts'

const isText = (value: unknown): boolean => typeof value === 'string' && value.trim() !== ''

const isCommand = (value: unknown): boolean =>
  Array.isArray(value)
    ? isText(value[0]) && value.every(each => typeof each === 'string')
    : isText(value)

function isReadiness(value: unknown): boolean {
  if (!isObject(value) || Object.keys(value).length !== 1) return typeof value === 'function'
  const { output, port, url } = value
  if (typeof url === 'string') return /^https?:\/\//.test(url) && URL.canParse(url)
  if (typeof port === 'number') return Number.isInteger(port) && port > 0 && port <= 65_535
  return isText(output) || types.isRegExp(output)
}

const variables = recordOf(
  mustBe('a string, number or boolean', value =>
    ['string', 'number', 'boolean', 'undefined'].includes(typeof value),
  ),
)

export function checkCommandApplication(application: CommandApplication): void {
  const readiness = "{ output: 'text' }, { port: 8080 }, { url: 'http://…' } or a function"
  const rules = {
    command: mustBe("a command line, or strings such as ['node', 'app.js']", isCommand),
    env: optional(variables),
    cwd: optional(nonEmptyString('the path of a directory')),
    ready: optional(mustBe(readiness, isReadiness)),
    startTimeoutMs: optional(durationRule),
    stopTimeoutMs: optional(durationRule),
  }
  validateOptions<CommandApplication>('run', rules, application)
}
