import { capitalizeFirst } from '../format.ts'
import { cutoverName, listTopics, mirroredTopics } from '../mirror-summary.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { HealthRule } from './finding.ts'

/** A longer command is not readable, and one with fewer topics would move only some. */
const commandTopicsMax = 10

function remediesFor(command: string, names: readonly string[], remedies: Remedies): Remedy[] {
  // Without --topic, the command would also move the mirrors that were not selected.
  const topics = names.map(name => `--topic=${name}`)
  const line = (suffix = ''): string | null =>
    names.length > commandTopicsMax
      ? null
      : remedies.clientCommand(`mirror ${command}${suffix}`, null, '--source', 'SOURCE', ...topics)
  const repeat = {
    text: `To continue, repeat "trimaran mirror ${command}" with the same options.`,
    command: line(),
  }
  if (command.endsWith('--cancel')) return [repeat]
  const side = command === 'back' ? 'this cluster' : 'the source'
  const text = `To stay on ${side} instead, add --cancel, and also --source-fenced if the source is unreachable.`
  return [repeat, { text, command: line(' --cancel') }]
}

/** Reports topics whose promotion or return is unfinished, and has no running command. */
export const cutoverInterrupted: HealthRule = ({ snapshot }, remedies) => {
  const interrupted = mirroredTopics(snapshot).flatMap(({ topic, cutover }) =>
    cutover?.isRunning === false ? [{ topic, command: cutover.command }] : [],
  )
  if (interrupted.length === 0) return null
  const byCommand = Array.from(
    Map.groupBy(interrupted, each => each.command),
    ([command, all]) => ({ command, names: all.map(each => each.topic).toSorted() }),
  )
  const sentences = byCommand.map(({ command, names }) =>
    capitalizeFirst(`the ${cutoverName(command)} of ${listTopics(names)} was interrupted.`),
  )
  return {
    rule: 'cutoverInterrupted',
    severity: 'bad',
    label: 'Cutover interrupted',
    sentence: sentences.join(' '),
    symptoms: [],
    why: 'A "trimaran mirror" command has failed, was killed or has lost its connection.',
    note: 'The topics are read-only on this cluster, and their source may reject writes too.',
    remedies: byCommand.flatMap(({ command, names }) => remediesFor(command, names, remedies)),
  }
}
