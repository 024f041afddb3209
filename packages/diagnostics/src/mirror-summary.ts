/** Describes mirrored topics. The health rules report the states that need attention. */
import { printableLines } from '@trimaran/common/printable'
import { needsConfirmation } from '@trimaran/metadata/mirror'
import type { HealthSnapshot, MirrorSnapshot } from './health-snapshot.ts'

const namesMax = 5

/** Returns a noun such as `promotion` for the arguments of `trimaran mirror`. */
export function cutoverName(command: string): string {
  const name = command.startsWith('back') ? 'return' : 'promotion'
  return command.endsWith('--cancel') ? `cancellation of the ${name}` : name
}

function describeState({ state, sourceClusterId }: MirrorSnapshot): string {
  const source = `cluster ${printableLines(sourceClusterId.replaceAll(/\s/g, ' '))}`
  if (state === 'promoted') return `promoted from a mirror of ${source}`
  if (state === 'frozen') return `read-only while moving back to ${source}`
  if (needsConfirmation({ state }))
    return `read-only since a quorum recovery, copied from ${source}`
  return state === 'returned'
    ? `read-only, moved back to ${source}`
    : `read-only mirror of ${source}`
}

/** Returns a phrase such as `promotion interrupted`. */
export const describeCutover = ({
  command,
  isRunning,
}: NonNullable<MirrorSnapshot['cutover']>): string =>
  `${cutoverName(command)} ${isRunning ? 'in progress' : 'interrupted'}`

/** Returns a phrase such as `read-only mirror of cluster X`. */
export const describeMirror = (mirror: MirrorSnapshot): string =>
  describeState(mirror) + (mirror.cutover ? `, ${describeCutover(mirror.cutover)}` : '')

export const mirroredTopics = (snapshot: HealthSnapshot | null) =>
  snapshot?.topics.flatMap(({ name, mirror }) => (mirror ? [{ topic: name, ...mirror }] : [])) ?? []

export function listTopics(names: readonly string[]): string {
  const rest = names.length > namesMax ? ` and ${names.length - namesMax} more` : ''
  return names.toSorted().slice(0, namesMax).join(', ') + rest
}

/** Returns a sentence for each state and source. Only the subject is listed if it is promoted. */
export function mirrorSummary(snapshot: HealthSnapshot | null, subjectTopic?: string): string[] {
  const shown = mirroredTopics(snapshot).filter(({ topic, state }) =>
    subjectTopic === undefined ? state !== 'promoted' : topic === subjectTopic,
  )
  return Array.from(
    Map.groupBy(shown, describeMirror),
    ([description, mirrors]) =>
      `${listTopics(mirrors.map(({ topic }) => topic))}: ${description}. See trimaran mirror status.`,
  )
}
