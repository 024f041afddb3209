import { setTimeout as sleep } from 'node:timers/promises'
import { runCommand } from '../process/run-command.ts'
import type { Command } from '../process/types.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { CommandLine } from './spec-types.ts'
import { expandVariables } from './variables.ts'

/** What the steps of one scenario share. */
export interface ScenarioContext {
  readonly cluster: Pick<TestCluster, 'brokers' | 'waitMs'>
  readonly variables: Readonly<Record<string, string>>
  /** Aborted when the scenario ends, so that no call reaches the next one. */
  readonly signal: AbortSignal
  /** False in the run without faults, which measures how late the effects appear. */
  readonly mayPollSlowly?: boolean
  /** Reports what the scenario is waiting for. */
  readonly onStep: (step: string) => void
}

/** Input could not be delivered, or effects listed. The application's output may show why. */
export class HelperError extends Error {
  override readonly name = 'HelperError'
}

const backoffMs = { first: 50, max: 1000 }
/** The last check starts at the deadline, and must still list the effects. */
const helperTimeoutMsMin = 5000

/** A shell expands the variables in a command line itself, and quotes them properly. */
export const toCommand = (line: CommandLine, { variables }: ScenarioContext): Command => ({
  command: typeof line === 'string' ? line : line.map(word => expandVariables(word, variables)),
  env: variables,
})

export function runHelper(
  line: CommandLine,
  context: ScenarioContext,
  stdin?: string,
): Promise<string> {
  const { cluster, signal } = context
  const timeoutMs = Math.max(Math.round(cluster.waitMs), helperTimeoutMsMin)
  return runCommand(toCommand(line, context), {
    brokers: cluster.brokers,
    stdin,
    timeoutMs,
    signal,
  })
}

/** Waits before a retry. Resolves with false if the scenario has no time for one. */
export async function backOff(
  { cluster, signal }: ScenarioContext,
  retry: number,
): Promise<boolean> {
  if (cluster.waitMs <= 2 * backoffMs.max) return false
  await sleep(Math.min(backoffMs.first * 1.5 ** retry, backoffMs.max), null, { signal })
  return true
}
