/** Describes mirrored topics. The nodes themselves warn about states that need attention. */
import { printableLines } from '@trimaran/common/printable'
import { needsConfirmation } from '@trimaran/metadata/mirror'
import type { HealthSnapshot, MirrorSnapshot } from './health-snapshot.ts'

const namesMax = 5

/** Returns a phrase such as `read-only mirror of cluster X`. */
export function describeMirror({ state, sourceClusterId }: MirrorSnapshot): string {
  const source = `cluster ${printableLines(sourceClusterId.replaceAll(/\s/g, ' '))}`
  if (state === 'promoted') return `promoted from a mirror of ${source}`
  if (state === 'frozen') return `read-only while moving back to ${source}`
  if (needsConfirmation({ state }))
    return `read-only since a quorum recovery, copied from ${source}`
  return state === 'returned'
    ? `read-only, moved back to ${source}`
    : `read-only mirror of ${source}`
}

export const mirroredTopics = (snapshot: HealthSnapshot | null) =>
  snapshot?.topics.flatMap(({ name, mirror }) => (mirror ? [{ topic: name, ...mirror }] : [])) ?? []

/** Returns a sentence for each state and source. Only the subject is listed if it is promoted. */
export function mirrorSummary(snapshot: HealthSnapshot | null, subjectTopic?: string): string[] {
  const shown = mirroredTopics(snapshot).filter(({ topic, state }) =>
    subjectTopic === undefined ? state !== 'promoted' : topic === subjectTopic,
  )
  return Array.from(Map.groupBy(shown, describeMirror), ([description, mirrors]) => {
    const names = mirrors
      .map(({ topic }) => topic)
      .toSorted()
      .slice(0, namesMax)
    const rest = mirrors.length > namesMax ? ` and ${mirrors.length - namesMax} more` : ''
    return `${names.join(', ')}${rest}: ${description}. See trimaran mirror status.`
  })
}
