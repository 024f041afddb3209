/** What a chaos run or the lab has done to a node. */
import { subjectOf } from '../absences.ts'
import { named } from '../words.ts'
import type { EventOfKind, KindsOf, Tellers } from './teller.ts'

const deeds = new Map(
  Object.entries({
    kill: 'killed NODE',
    stop: 'told NODE to stop',
    pause: 'paused NODE',
    cut: 'cut NODE off from the others',
    unplug: 'cut NODE off from nodes and clients',
    mute: 'dropped what NODE sends to the others',
    deafen: 'dropped what the others send to NODE',
    'slow-links': 'slowed the links of NODE down',
    'slow-disk': 'slowed the disk of NODE down',
    'fill-disk': 'filled the disk of NODE',
    'cut-power': 'cut the power of NODE',
    start: 'started NODE',
    resume: 'let NODE go on',
    reconnect: 'reconnected NODE',
    'repair-disk': 'repaired the disk of NODE',
    'back-up': 'backed up the files of NODE',
  }),
)

function sentenceOf(event: EventOfKind<KindsOf<'fault'>>): string {
  const { tool, action } = event.facts
  const node = `node ${subjectOf(event)}`
  const deed =
    deeds.get(action)?.replace('NODE', node) ?? `harmed the files of ${node}: ${named(action)}`
  return `${tool === 'lab' ? 'The lab' : 'The chaos run'} ${deed}`
}

export const faultTellers: Tellers<KindsOf<'fault'>> = {
  'fault.injected': event => ({ sentence: sentenceOf(event), severity: 'warn' }),
  'fault.ended': event => ({ sentence: sentenceOf(event) }),
}
