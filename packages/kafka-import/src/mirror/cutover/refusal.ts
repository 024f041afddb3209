import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'

/**
 * - `notReady`: a precondition does not hold.
 * - `declined`: the user did not consent to changing the source.
 * - `mismatch`: the clusters differ, or one of them changed during the cutover.
 * - `cannotReplay`: the source cannot receive the newer records at their offsets.
 * - `conflict`: another command has taken over.
 */
type RefusalKind = 'notReady' | 'declined' | 'mismatch' | 'cannotReplay' | 'conflict'

const advice: Partial<Record<RefusalKind, string>> = {
  cannotReplay:
    'To return with different offsets, use MirrorMaker: see "Return to Apache Kafka" in docs/deploy/migration.md.',
}
/** One cause often affects every partition, and the first reasons should stay on the screen. */
const printedReasonsMax = 20

export class CutoverRefusal extends CliError {
  readonly kind: RefusalKind
  readonly reasons: readonly string[]

  constructor(kind: RefusalKind, reasons: readonly string[]) {
    const lines = reasons.slice(0, printedReasonsMax).map(reason => printable(reason))
    if (reasons.length > lines.length) lines.push(`… and ${reasons.length - lines.length} more.`)
    super(lines.concat(advice[kind] ?? []).join('\n'))
    this.kind = kind
    this.reasons = reasons
  }
}

export function refuseIfAny(kind: RefusalKind, reasons: readonly string[]): void {
  if (reasons.length > 0) throw new CutoverRefusal(kind, reasons)
}
