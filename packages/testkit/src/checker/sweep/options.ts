import { scopeRules } from '../../cluster/api/schemas.ts'
import type { FaultName, FaultScope } from '../../cluster/fault-api.ts'
import {
  booleanRule,
  integer,
  mustBe,
  oneOf,
  optional,
  reportProblems,
  validateOptions,
} from '../../support/arguments.ts'
import { requireFault } from '../faults/catalog.ts'
import { faultOfScenario, findEmptySelection, isShard } from './selection.ts'

/** The options of `test.underFaults`. */
export interface UnderFaultsOptions extends FaultScope {
  /** Runs only these faults, and fails if one never fires. */
  readonly faults?: readonly FaultName[]
  /** The faults to leave out. */
  readonly except?: readonly FaultName[]
  /** Adds opt-in faults and scenarios, and fails if a listed fault never fires. */
  readonly include?: readonly FaultName[]
  /** Runs only these scenarios. A failure prints the name of its scenario. */
  readonly scenarios?: readonly string[]
  /** The scenarios to leave out. */
  readonly exceptScenarios?: readonly string[]
  /** The time for each scenario, 30 s by default. The delays that a fault causes are added. */
  readonly timeoutMs?: number
  /** The longest wait for a commit, or for a reaction to an outage. The default is 70 s. */
  readonly evidenceTimeoutMs?: number
  /** False declares that the application never commits offsets, so that nothing waits for it. */
  readonly commits?: boolean
  /** A fixed duration for outages, which then do not wait for the application's reaction. */
  readonly outageMs?: number
  /**
   * Whether one test may call the function several times, once for each scenario. By default, a
   * second run without faults decides.
   */
  readonly repeat?: boolean
  /**
   * How many faults run at the same time, each on its own cluster. The default is 1. Raise it only
   * if the calls of the function share no state, such as a variable, a table or a port.
   */
  readonly jobs?: number
  /** `quick` leaves out the slower default faults. The default is `TRIMARAN_TEST_PROFILE`. */
  readonly profile?: 'full' | 'quick'
  /** Runs one part of the faults, such as `2/3`. The default is `TRIMARAN_TEST_SHARD`. */
  readonly shard?: string
}

export const method = 'test.underFaults'

export const strictAdvice =
  'strict is now the only behavior. Remove it, and list accepted gaps in except'

export function checkOptions(options: UnderFaultsOptions): void {
  if ('strict' in Object(options)) reportProblems(method, [strictAdvice])
  const names = optional(mustBe('an array of fault names', Array.isArray))
  const scenarioNames = optional(
    mustBe(
      "an array of names such as 'redelivery/group billing, early'",
      value => Array.isArray(value) && value.every(each => /^[^/]+\/./.test(String(each))),
    ),
  )
  const duration = optional(integer('a positive integer', 1))
  const flag = optional(booleanRule)
  const rules = {
    faults: names,
    except: names,
    include: names,
    scenarios: scenarioNames,
    exceptScenarios: scenarioNames,
    commits: flag,
    timeoutMs: duration,
    evidenceTimeoutMs: duration,
    outageMs: duration,
    repeat: flag,
    jobs: optional(integer('a positive integer', 1)),
    profile: optional(oneOf(['full', 'quick'])),
    shard: optional(mustBe("N/M with N from 1 to M, such as '2/3'", isShard)),
    ...scopeRules,
  }
  validateOptions<UnderFaultsOptions>(method, rules, options)
  const { faults = [], except = [], include = [], scenarios = [], exceptScenarios = [] } = options
  for (const name of [
    ...faults,
    ...except,
    ...include,
    ...[...scenarios, ...exceptScenarios].map(faultOfScenario),
  ])
    requireFault(method, name)
  const problem = findEmptySelection(options)
  if (problem !== null) reportProblems(method, [problem])
}
