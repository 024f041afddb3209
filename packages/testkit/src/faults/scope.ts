import { mustBe, nonEmptyString, optional, type Rules } from '../in-process/arguments.ts'
import type { FaultScope } from './types.ts'

export const scopeRules: Rules<FaultScope> = {
  topics: optional(
    mustBe(
      'a non-empty array of topic names',
      value =>
        Array.isArray(value) && value.length > 0 && value.every(each => typeof each === 'string'),
    ),
  ),
  group: optional(nonEmptyString('a group ID')),
  clientId: optional(nonEmptyString('a client ID')),
}
