import { formatList } from '@trimaran/common/format'
import { mirroredTopics } from '../mirror-summary.ts'
import type { HealthRule } from './finding.ts'

const nouns: Readonly<Record<string, readonly [one: string, many: string]>> = {
  topic: ['topic', 'topics'],
  group: ['group', 'groups'],
  subject: ['subject', 'subjects'],
  user: ['user', 'users'],
  acl: ["principal's ACLs", "principals' ACLs"],
  quota: ['quota', 'quotas'],
}

/** A later release may add kinds. */
const nounOf = (kind: string, count: number): string =>
  (nouns[kind] ?? ['other item', 'other items'])[count === 1 ? 0 : 1]

/** Reports what the copiers of a mirror could not copy, and what they have stopped comparing. */
export const mirrorIncomplete: HealthRule = ({ snapshot }, remedies) => {
  const findings = mirroredTopics(snapshot).flatMap(each => each.inventory ?? [])
  if (findings.length === 0) return null
  const byKind = [...Map.groupBy(findings, each => each.kind)]
  const differing = byKind.flatMap(([kind, all]) => {
    const counts = all.map(each => each.differenceCount)
    // Copiers divide only the topics, so they can report the same user.
    const count = kind === 'topic' ? counts.reduce((a, b) => a + b) : Math.max(...counts)
    return count === 0 ? [] : `${count} ${nounOf(kind, count)}`
  })
  const outdated = byKind.flatMap(([kind, all]) =>
    all.some(each => each.isOutdated) ? (kind === 'acl' ? 'ACLs' : nounOf(kind, 0)) : [],
  )
  const sentences = [
    differing.length > 0 && `This mirror differs from its source in ${formatList(differing)}.`,
    outdated.length > 0 &&
      `The mirror's ${formatList(outdated)} have not been compared with the source recently.`,
  ]
  return {
    rule: 'mirrorIncomplete',
    severity: 'warn',
    label: 'Mirror incomplete',
    sentence: sentences.filter(Boolean).join(' '),
    symptoms: [],
    why:
      differing.length > 0
        ? '"trimaran mirror run" has recorded items that it cannot copy.'
        : '"trimaran mirror run" has stopped, cannot reach the source, or lacks a permission there.',
    note: 'A failover to this cluster can leave them behind.',
    remedies: [
      {
        text: 'List the items, each with its cause and its fix.',
        command: remedies.clientCommand('mirror status', null),
      },
    ],
  }
}
