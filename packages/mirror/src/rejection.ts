/** How the mirror's commands report that they will not proceed. */
import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'
import type { PlanIssue } from '@trimaran/metadata/migration/plan-issues'
import type { MirrorContext } from './context.ts'

/** One cause often affects every partition, and the first reasons should stay on the screen. */
const printedReasonsMax = 20
const listedNamesMax = 10

export class Rejection extends CliError {
  readonly reasons: readonly string[]

  constructor(reason: string | readonly string[], advice?: string) {
    const reasons = [reason].flat()
    const lines = reasons.slice(0, printedReasonsMax).map(each => printable(each))
    if (reasons.length > lines.length) lines.push(`… and ${reasons.length - lines.length} more.`)
    super(lines.concat(advice ?? []).join('\n'))
    this.reasons = reasons
  }
}

export function rejectIfAny(reasons: Iterable<string>, advice?: string): void {
  const all = [...reasons]
  if (all.length > 0) throw new Rejection(all, advice)
}

/** Reports the other issues, if there is a context. */
export function rejectIfBlocked(issues: readonly PlanIssue[], context?: MirrorContext): void {
  for (const { level, blocksCopy, message } of issues)
    if (!blocksCopy) context?.onEvent({ kind: level === 'info' ? level : 'warning', message })
  rejectIfAny(issues.filter(each => each.blocksCopy).map(each => each.message))
}

export function listNames(names: readonly string[], separator = ', '): string {
  const omitted = names.length - listedNamesMax
  const listed = names.slice(0, listedNamesMax).join(separator)
  return omitted > 0 ? `${listed} and ${omitted} more` : listed
}

/** Returns each text once, after the names that it applies to. */
export const describeByText = (found: readonly { name: string; text: string }[]): string[] =>
  Array.from(
    Map.groupBy(found, each => each.text),
    ([text, affected]) => `${listNames(namesOf(affected))}: ${text}`,
  )

export const namesOf = (items: readonly { name: string }[]) => items.map(({ name }) => name)
