/** Explains why output is missing: lost records, a stopped consumer, or a mistake in the setup. */
import { formatCount } from '@trimaran/common/tool'
import type { Output } from '../../cluster/fault-api.ts'
import { securityFailureText } from '../../cluster/security-failures.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { findTopicMismatch } from './topic-mismatch.ts'

const setupAdvice =
  "There is no output at all. Check that the application connects to the test cluster's " +
  'addresses, that it uses the same topic names, and that its consumers start at the earliest ' +
  'offset (fromBeginning or auto.offset.reset). By default, most skip the input that was written ' +
  'before they started.'

function describeGroup(cluster: TestCluster, id: string): string {
  const lag = cluster.lagOf(id)
  const members = cluster.membersOf(id)
  if (lag === 0) return `Group ${id} has committed all its input, and will not receive it again.`
  const input = Number.isFinite(lag) ? ` and ${formatCount(lag, 'uncommitted record')}` : ''
  const state = `Group ${id} has ${formatCount(members, 'member')}${input}.`
  return members > 0
    ? state
    : `${state} If its consumer has stopped and production would restart it, do so in the test too.`
}

/** Returns the paragraphs for a failure message. */
export async function explainMissingOutput(
  cluster: TestCluster,
  output: Output,
  isEmpty: boolean,
): Promise<string[]> {
  const hasFired = (cluster.faults.status()?.state ?? 'armed') !== 'armed'
  const denials = hasFired ? [] : cluster.explain().refusals.map(securityFailureText)
  const mismatch = hasFired ? null : await findTopicMismatch(cluster, output)
  const advice = "If it uses both, set the assertion's timeoutMs to wait for longer."
  if (mismatch?.isTypo || mismatch?.isIdle) return [...denials, `${mismatch.text} ${advice}`]
  const lines = cluster
    .groupIds()
    // A group that reads an empty topic has no lag either.
    .filter(id => cluster.coordinatorOf(id) !== null && !(mismatch && cluster.lagOf(id) === 0))
    .map(id => describeGroup(cluster, id))
  lines.push(...denials, ...(mismatch ? [mismatch.text] : []))
  if (isEmpty && !hasFired && denials.length === 0) lines.push(setupAdvice)
  return lines.length === 0 ? [] : [lines.join('\n')]
}
