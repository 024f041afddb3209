/** Implements `cluster.assert`. It runs in the test's process, where the effects are. */
import { ClusterError, sleepFor } from '@trimaran/common'
import type { ConsumerErrors } from '../../cluster/clients/consumer-errors.ts'
import { withChecks } from '../../cluster/api/checks.ts'
import { list } from '../../cluster/api/schemas.ts'
import { findProblems, reportProblems } from '../../support/arguments.ts'
import { realClock } from '../../support/real-clock.ts'
import { warn } from '../../support/warnings.ts'
import type { TestCluster, WaitOptions } from '../../cluster/test-cluster.ts'
import { assertionError, formatFault } from '../fault-report.ts'
import { defaultEvidenceTimeoutMs } from '../plan/timing.ts'
import { keysOfAddedInput } from './added-input.ts'
import { type Comparison, Guarantee } from './guarantees.ts'
import { explainMissingOutput } from './missing-output.ts'
import { currentWatch } from './output-watch.ts'
import { readTopic } from './read-topic.ts'
import { watchForWrongTopic } from './topic-mismatch.ts'
import type { ClusterAssertions, OrderOptions, Output } from '../../cluster/fault-api.ts'

interface Assertion {
  readonly cluster: TestCluster
  readonly errors: ConsumerErrors
  readonly kind: keyof ClusterAssertions
}

const titles = {
  atLeastOnce: 'At-least-once delivery',
  exactlyOnce: 'Exactly-once delivery',
  orderedByKey: 'Per-key order',
  finalValues: 'The guarantee of final values',
}
/** Each poll reads the whole output, so the interval grows. */
const pollIntervalMs = { first: 10, max: 250 }
/** The last read starts at the deadline, and must still complete. */
const readOptions = ({ waitMs }: TestCluster): WaitOptions => ({
  timeoutMs: Math.max(waitMs, 1000),
})

async function read(cluster: TestCluster, output: Output): Promise<readonly unknown[]> {
  if (typeof output === 'string') {
    // The application may not have created the topic yet.
    if (!cluster.topicNames().includes(output)) return []
    return readTopic(cluster, output, readOptions(cluster))
  }
  const effects = typeof output === 'function' ? await output() : output
  reportProblems('assert', findProblems(list('an array'), effects, "the function's result"))
  return effects
}

function describeOutput(cluster: TestCluster, output: Output): string {
  if (typeof output !== 'string') return 'the effects'
  return `topic ${output}${cluster.topicNames().includes(output) ? '' : ', which does not exist'}`
}

function rejectIfFaultFired({ faults }: TestCluster, kind: string, timeoutMs: number): void {
  const status = faults.status()
  if (status?.state !== 'fired') return
  throw new ClusterError(
    'RPC_TIMEOUT',
    `assert.${kind}: after ${Math.round(timeoutMs)} ms the application is still producing or has uncommitted input, so ${kind === 'finalValues' ? 'other values' : 'duplicates'} may follow. Raise timeoutMs, or limit the fault to the relevant topics.\n\n${formatFault(status)}`,
  )
}

/** A cache writes its values at the next commit, which may come after `settle` has given up. */
async function awaitCommits(cluster: TestCluster, leftMs: number): Promise<void> {
  // The checks that follow need some of the time.
  const limitMs = 0.9 * leftMs
  const watch = currentWatch(cluster)
  if (watch !== undefined) return watch.awaitCommits(limitMs)
  const deadlineMs = realClock.monotonicMs() + Math.min(limitMs, defaultEvidenceTimeoutMs)
  for (let timeoutMs; (timeoutMs = deadlineMs - realClock.monotonicMs()) > 0;)
    if (await cluster.faults.settle({ timeoutMs })) return
}

function reportDoubt(cluster: TestCluster, difference: string): void {
  const watch = currentWatch(cluster)
  const cause = watch?.allowsOthers
    ? 'An added record may explain this, if the application counts such records.'
    : "A retried call may explain this. If the application deduplicates calls, set idempotent: true in the spec's input, or omit the option uncertain."
  if (watch?.hasFault) watch.doubts.add(`${difference}\n${cause}`)
  else warn(`assert.finalValues: a retried input may explain this. ${difference}`)
}

async function check(
  { cluster, errors, kind }: Assertion,
  output: Output,
  expected: readonly unknown[],
  options: OrderOptions = {},
): Promise<void> {
  const watch = currentWatch(cluster)
  const isFinalValues = kind === 'finalValues'
  const mayChange = kind === 'exactlyOnce' || isFinalValues
  if (watch !== undefined) watch.countsOutput ||= mayChange
  if (isFinalValues) watch?.finalOutputs.add(typeof output === 'string' ? output : null)
  // An application may pass an added record on, or include it in a total.
  const checks = watch?.allowsOthers ? { allowOthers: true, ...options } : options
  const guarantee = new Guarantee(kind, [...expected], checks, typeof output === 'string')
  const { timeoutMs = cluster.waitMs } = options
  const nowMs = (): number => watch?.nowMs() ?? realClock.monotonicMs()
  const deadlineMs = nowMs() + timeoutMs
  const leftMs = (): number => Math.max(0, deadlineMs - nowMs())
  const readAll = (): Promise<readonly unknown[]> => read(cluster, output)
  const readOutput = watch?.track(output, readAll) ?? readAll
  const compare = async (): Promise<Comparison> => {
    const items = await readOutput()
    const strict = guarantee.compare(items)
    if (!isFinalValues || !watch?.allowsOthers || strict.problems.length === 0) return strict
    return guarantee.compare(items, await keysOfAddedInput(cluster, readOptions(cluster)))
  }
  let result = await compare()
  await watch?.onFirstRead(output, result.problems.length === 0)
  const idleTimer = watch?.startIdleTimer()
  const hasWrongTopic = watchForWrongTopic(cluster, output)
  let intervalMs = pollIntervalMs.first
  let isLost = false
  let isIdle = false
  const mayImprove = (): boolean =>
    result.problems.length > 0 && !result.isFinal && !isLost && leftMs() > 0
  do {
    while (mayImprove()) {
      isIdle = idleTimer?.hasExpired() === true
      // An explicit timeout states how late the output may be.
      isLost =
        options.timeoutMs === undefined && (isIdle || (!watch?.hasFault && (await hasWrongTopic())))
      await sleepFor(realClock, Math.min(intervalMs, leftMs()))
      intervalMs = Math.min(intervalMs * 1.2, pollIntervalMs.max)
      try {
        result = await compare()
      } catch (error) {
        // On a busy machine the last read can time out, but the previous one shows the problem.
        if (leftMs() > 0 || (error as Partial<ClusterError>).code !== 'RPC_TIMEOUT') throw error
      }
    }
    if (result.problems.length > 0) break
    // Duplicates come after the complete output, and so may the fault itself.
    const isSettled = await cluster.faults.settle({ timeoutMs: leftMs() })
    // A timeout of 0 asks for a check of the current output only.
    const hasTimedOut = !isSettled && timeoutMs > 0 && leftMs() === 0
    if (isFinalValues && !isSettled) await awaitCommits(cluster, leftMs())
    result = await compare()
    if (mayChange && hasTimedOut && result.problems.length === 0)
      rejectIfFaultFired(cluster, kind, timeoutMs)
    // A replay may pass through earlier values again.
  } while (isFinalValues && mayImprove())
  for (const difference of result.doubts ?? []) reportDoubt(cluster, difference)
  if (result.problems.length === 0) return
  const waitedMs = Math.round(timeoutMs - leftMs())
  if (watch !== undefined) watch.isProven = result.isFinal || isIdle
  throw await describeViolation({ cluster, errors, kind }, output, result, { waitedMs, isLost })
}

async function describeViolation(
  { cluster, errors, kind }: Assertion,
  output: Output,
  result: Comparison,
  { waitedMs, isLost }: { readonly waitedMs: number; readonly isLost: boolean },
): Promise<Error> {
  const watch = currentWatch(cluster)
  const waited = result.isFinal ? '' : `, after waiting ${waitedMs} ms`
  const status = cluster.faults.status()
  const paragraphs = [
    [
      `${titles[kind]} is violated in ${describeOutput(cluster, output)}${waited}.`,
      ...result.problems,
    ].join('\n'),
    ...(result.isFinal ? [] : await explainMissingOutput(cluster, output, result.isEmpty)),
    ...(watch?.explain(isLost) ?? []),
    ...errors.report(),
    ...(status === null ? [] : [formatFault(status)]),
  ]
  if (watch !== undefined) {
    // A total may include an aborted record, which is not a loss.
    const hasCopy = Boolean(status?.problem) && result.missingCount === 0
    watch.violation = result.isFinal || hasCopy ? 'other' : 'loss'
    watch.violatedOutput = output
  }
  return assertionError(paragraphs.join('\n\n'))
}

export const createAssertions = (cluster: TestCluster, errors: ConsumerErrors): ClusterAssertions =>
  withChecks<ClusterAssertions>(
    {
      atLeastOnce: (...args) => check({ cluster, errors, kind: 'atLeastOnce' }, ...args),
      exactlyOnce: (...args) => check({ cluster, errors, kind: 'exactlyOnce' }, ...args),
      orderedByKey: (...args) => check({ cluster, errors, kind: 'orderedByKey' }, ...args),
      finalValues: (...args) => check({ cluster, errors, kind: 'finalValues' }, ...args),
    },
    'assert.',
  )
