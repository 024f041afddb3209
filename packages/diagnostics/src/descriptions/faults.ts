/** Describes the faults that a chaos run or `trimaran lab` injected into a node. */
import { affectedNodeOf } from '../history/node-outages.ts'
import { displayName } from '../format.ts'
import type { EventOfKind, KindsOf, Describers } from './description.ts'

const actionTexts = new Map(
  Object.entries({
    kill: 'killed NODE',
    stop: 'shut down NODE',
    pause: 'paused NODE',
    cut: 'isolated NODE from the other nodes',
    unplug: 'isolated NODE from nodes and clients',
    mute: 'dropped traffic from NODE to the other nodes',
    deafen: 'dropped traffic from the other nodes to NODE',
    'slow-links': 'added latency to the links of NODE',
    'slow-disk': 'slowed down the disk of NODE',
    'fill-disk': 'filled the disk of NODE',
    'cut-power': 'cut the power to NODE',
    'fail-log-dir': 'failed a log directory of NODE',
    'lose-log-dir': 'destroyed a log directory of NODE',
    'kill-during-move': 'killed NODE during replica moves',
    'cut-power-during-move': 'cut the power to NODE during replica moves',
    'repair-log-dir': 'restarted NODE with a repaired log directory',
    'replace-log-dir': 'restarted NODE with a new log directory',
    'fail-store': 'made the object store unavailable to NODE',
    'hang-store': 'made the object store requests of NODE time out',
    'flaky-store': 'made the object store unreliable for NODE',
    'repair-store': 'restored the object store access of NODE',
    start: 'started NODE',
    resume: 'resumed NODE',
    reconnect: 'reconnected NODE',
    'repair-disk': 'repaired the disk of NODE',
    'back-up': 'backed up the files of NODE',
  }),
)

function formatSentence(event: EventOfKind<KindsOf<'fault'>>): string {
  const { tool, action } = event.facts
  const node = `node ${affectedNodeOf(event)}`
  const actionText =
    actionTexts.get(action)?.replace('NODE', node) ??
    `tampered with the files of ${node}: ${displayName(action)}`
  return `${tool === 'lab' ? 'The lab' : 'The chaos run'} ${actionText}`
}

export const faultDescribers: Describers<KindsOf<'fault'>> = {
  'fault.injected': event => ({ sentence: formatSentence(event), severity: 'warn' }),
  'fault.ended': event => ({ sentence: formatSentence(event) }),
}
