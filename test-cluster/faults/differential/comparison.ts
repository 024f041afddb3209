/**
 * The rule by which Trimaran's result is compared with Kafka's: see
 * docs/reference/fault-comparison.md.
 */
import { isDeepStrictEqual } from 'node:util'

export const sides = ['kafka', 'trimaran'] as const
export type Side = (typeof sides)[number]

export interface Observation {
  readonly acknowledged: number
  /** Acknowledged records that are missing from the log, or null if an outage hides the count. */
  readonly lost: number | null
  /** What clients cannot do, or null if the cluster is available. */
  readonly outage: string | null
}

interface HealthCheck {
  readonly exitCode: number | null
  readonly status: string
  readonly rule: string
}

export interface Health {
  readonly why: HealthCheck
  readonly clusterStatus: HealthCheck
  /** The first command that `trimaran why` recommends. */
  readonly command: string | null
}

export interface Result extends Observation {
  readonly version: string
  readonly notes: readonly string[]
  readonly responses?: Readonly<Record<string, string>>
  readonly health?: Health
  /** The state after the recommended command was run during an outage. */
  readonly afterCommand?: Observation
}

export interface Comparison {
  readonly verdict: 'better' | 'same' | 'waits for the operator' | 'worse'
  readonly violations: readonly string[]
}

const unhealthyExitCode = 4

/** An unknown count excuses nothing: a cluster that stays offline may still have every record. */
const knownLoss = ({ lost }: Observation): number => lost ?? 0

export function compare(trimaran: Result, kafka: Result): Comparison {
  const isOnlyKafkaAvailable = trimaran.outage !== null && kafka.outage === null
  const violations = [
    ...lossViolations(trimaran, kafka),
    ...responseViolations(trimaran, kafka),
    ...(isOnlyKafkaAvailable ? outageViolations(trimaran, kafka) : []),
  ]
  if (violations.length > 0) return { verdict: 'worse', violations }
  if (isOnlyKafkaAvailable) return { verdict: 'waits for the operator', violations }
  const isBetter =
    trimaran.outage === null && (kafka.outage !== null || knownLoss(trimaran) < knownLoss(kafka))
  return { verdict: isBetter ? 'better' : 'same', violations }
}

const lossViolations = (trimaran: Observation, kafka: Observation): string[] =>
  knownLoss(trimaran) > knownLoss(kafka) ? ['loses more acknowledged records than Kafka'] : []

const responseViolations = ({ responses = {} }: Result, kafka: Result): string[] =>
  Object.entries(kafka.responses ?? {})
    .filter(([name, expected]) => responses[name] !== expected)
    .map(([name, expected]) => `responds to "${name}" with ${responses[name]}, not ${expected}`)

function outageViolations({ afterCommand }: Result, kafka: Result): string[] {
  if (knownLoss(kafka) === 0) return ['is unavailable where Kafka serves every record']
  if (afterCommand === undefined) return ['names no command that ends the outage']
  if (afterCommand.outage !== null) return ['names a command that does not end the outage']
  if (knownLoss(afterCommand) === 0) return ['is unavailable although serving loses nothing']
  return lossViolations(afterCommand, kafka)
}

export function healthViolations(trimaran: Result, endsHealthy = false): string[] {
  if (trimaran.health === undefined) return ['has no health report']
  const { why, clusterStatus } = trimaran.health
  const violations = isDeepStrictEqual(why, clusterStatus)
    ? []
    : ['has health checks that disagree']
  const raisesAlarm = why.exitCode === unhealthyExitCode && why.status !== 'healthy'
  if (knownLoss(trimaran) > 0 || trimaran.outage !== null) {
    if (!raisesAlarm) violations.push('does not report data loss or an outage')
  } else if (endsHealthy && (why.exitCode !== 0 || why.status !== 'healthy'))
    violations.push('does not report a recovered cluster as healthy')
  return violations
}
