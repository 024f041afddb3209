/** The rules of a verdict. Each says what clients feel, and names the events that show why. */
import { diskFull, slowDisk, soonFull } from './findings/disks.ts'
import type { Finding } from './findings/finding.ts'
import { hanging, recordsLost, retention, stuck } from './findings/records.ts'
import {
  cutOff,
  fragile,
  noQuorum,
  offline,
  unanswered,
  warning,
  writesRefused,
} from './findings/service.ts'
import type { Remedies } from './remedies.ts'
import type { Situation } from './view.ts'

const rules = [
  cutOff,
  recordsLost,
  noQuorum,
  offline,
  writesRefused,
  unanswered,
  diskFull,
  hanging,
  stuck,
  soonFull,
  slowDisk,
  retention,
  fragile,
  warning,
]

/** An older loss must not hide an outage that goes on now. */
const freshLossMs = 300_000

/** Returns all that is wrong, the worst first. */
export function findingsOf(situation: Situation, remedies: Remedies): Finding[] {
  const found = rules.flatMap(find => find(situation, remedies) ?? [])
  // A busy disk matters less than a node that is away.
  if (situation.away.length > 0)
    found.sort((a, b) => Number(a.rule === 'slowDisk') - Number(b.rule === 'slowDisk'))
  const [first, second, ...rest] = found
  const isOldLoss =
    first?.rule === 'recordsLost' &&
    first.symptoms.every(({ time }) => situation.nowMs - time > freshLossMs)
  return isOldLoss && second?.severity === 'bad' ? [second, first, ...rest] : found
}
