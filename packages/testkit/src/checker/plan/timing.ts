/** The delays that are derived from the run without faults. */
import type { Baseline, Idleness, Scenario, Setup } from '../scenario.ts'
import type { Facts } from './fault.ts'

/** Exceeds Kafka Connect's commit interval and the Java client's API timeout, both 60 s. */
export const defaultEvidenceTimeoutMs = 70_000
/** Exceeds the default `auto.commit.interval.ms` of librdkafka and the Java client. */
const commitTimerMs = 6000
const promptCommitMsMax = 500

/**
 * The time after which an application that has not committed its records will not. Records arrive
 * at any point in a timer's interval, so only the time to the first commit bounds that interval.
 */
export function commitTimeoutMs({ supervision, commitDelayMs, firstCommitMs }: Baseline): number {
  if (commitDelayMs > promptCommitMsMax)
    return Math.max(commitTimerMs, 1.2 * commitDelayMs, firstCommitMs + promptCommitMsMax)
  return supervision === 'command' ? commitTimerMs : 2 * commitDelayMs + 200
}

/** The time after which an application that has written nothing waits for more input. */
export const writeTimeoutMs = ({ writeDelayMs }: Baseline): number => 2 * writeDelayMs + 300

/** Outlasts the default retries of kafkajs, sarama and kafka-go. */
export const defaultRetriesMs = 15_000

/**
 * The duration of an outage. If it `awaitsReaction`, it then continues until the application gives
 * up, exits or commits. The option `outageMs` replaces both.
 */
export const lasting = (
  { outageMs, evidenceTimeoutMs }: Facts,
  durationMs: number,
  awaitsReaction = false,
): Pick<Scenario, 'outageMs' | 'outageMsMax'> => ({
  outageMs: outageMs ?? Math.round(durationMs),
  ...(awaitsReaction && outageMs === undefined && { outageMsMax: evidenceTimeoutMs }),
})

/** Work that continues after its commit, as with an outbox, has its own retry backoff. */
const deferredWorkMs = 6000
/** A shorter delay may be that of the assertion's own polling. */
const deferredDelayMsMin = 100

/** The time for which an application that has committed all input must be idle. */
function lossTimeoutMs(baseline: Baseline | undefined): number {
  const { outputDelayMs = 0, writesAfterCommit = false } = baseline ?? {}
  const defersWork = writesAfterCommit || outputDelayMs >= deferredDelayMsMin
  return 4000 + (defersWork ? deferredWorkMs + 3 * outputDelayMs : 0)
}

/** These exceed the usual delay of a retry, of a consumer's restart, and of a session's expiry. */
const backoffsMs = { 'never commits': 20_000, stopped: 32_000, unknown: 90_000 }

/** The time for which an application must be idle before its missing output counts as lost. */
export function idleTimeoutMs(idleness: Idleness, setup: Setup): number {
  const { baseline, scenario, timeoutMs = Infinity, awaitsTimeout } = setup
  if (idleness === 'committed') return lossTimeoutMs(baseline)
  // Without a commit, nothing proves that the application has finished.
  if (awaitsTimeout || baseline === undefined) return timeoutMs
  const delayMs = Math.max(baseline.outputWaitMs, baseline.commitDelayMs) + (scenario?.extraMs ?? 0)
  return Math.min(backoffsMs[idleness] + delayMs, timeoutMs)
}
