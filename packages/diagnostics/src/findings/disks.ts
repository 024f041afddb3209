/** The rules for disks that are full, filling, slow or hung. */
import type { NodeId } from '@trimaran/common'
import type { Condition, ConditionKind } from '../conditions.ts'
import type { StoryEvent } from '../story.ts'
import { openOf, type Situation } from '../view.ts'
import { ascending, nodes, roughly } from '../words.ts'
import { type HealthRule, ofNodes, underReplicatedText, riskOf } from './finding.ts'

/** A healthy device may take a second or two under heavy writeback. */
const diskWaitMsMax = 3000
const soonMs = 6 * 3_600_000

const reportHoldsMs = 600_000

/** Returns the running nodes whose events show this disk condition. */
function nodesWith(situation: Situation, kind: ConditionKind): NodeId[] {
  // The controller is notified when a disk problem starts, but not when it ends.
  const holds = ({ latest }: Condition): boolean =>
    latest.kind !== 'disk.reported' || situation.nowMs - latest.time < reportHoldsMs
  const ids = openOf(situation.story, kind)
    .filter(holds)
    .map(({ node }) => node)
  return ascending(ids).filter(id => !situation.away.includes(id))
}

/** Prefers the nodes' current state, and falls back to events if there is no snapshot. */
export const fullNodes = (situation: Situation): NodeId[] =>
  situation.view?.nodes.filter(each => each.hasFullDisk).map(({ id }) => id) ??
  nodesWith(situation, 'diskFull')

export const slowNodes = (situation: Situation): NodeId[] =>
  ascending([
    ...nodesWith(situation, 'diskSlow'),
    ...(situation.view?.nodes ?? [])
      .filter(each => each.diskWaitMs > diskWaitMsMax)
      .map(({ id }) => id),
  ])

const disksAre = (ids: readonly NodeId[]): string =>
  ids.length === 1 ? `The disk of ${nodes(ids)} is` : `The disks of ${nodes(ids)} are`
export const fullText = (ids: readonly NodeId[]): string => `${disksAre(ids)} full.`

/**
 * Returns a disk condition's events after the ISR shrinks they caused, so that the chain shows the
 * impact.
 */
function withEffects(
  situation: Situation,
  kind: ConditionKind,
  ids: readonly NodeId[],
): StoryEvent[] {
  const own = ofNodes(situation, kind, ids)
  const isEffect = ({ id }: StoryEvent): boolean =>
    situation.story.chainOf(id).some(cause => own.some(each => each.id === cause.id))
  return [...ofNodes(situation, 'outOfSync', ids).filter(isEffect), ...own]
}

export const diskFull: HealthRule = (situation, remedies) => {
  const ids = fullNodes(situation)
  if (ids.length === 0) return null
  return {
    rule: 'diskFull',
    severity: 'bad',
    label: 'Disk full',
    sentence: fullText(ids),
    symptoms: withEffects(situation, 'diskFull', ids),
    note: riskOf(situation) === null ? underReplicatedText(situation) : null,
    remedies: ids.flatMap(node => remedies.forFullDisk(node)),
  }
}

/** A hung disk can get its node fenced, so the node counts for as long as it responds. */
const hungNodes = ({ story, view }: Situation): NodeId[] =>
  ascending(openOf(story, 'diskHung').map(({ node }) => node)).filter(
    node => view === null || view.nodes.some(({ id, answers }) => id === node && answers === true),
  )

export const diskHung: HealthRule = (situation, remedies) => {
  const ids = hungNodes(situation)
  if (ids.length === 0) return null
  return {
    rule: 'diskHung',
    severity: 'bad',
    label: 'Disk hung',
    sentence: `${disksAre(ids)} hung.`,
    symptoms: ofNodes(situation, 'diskHung', ids),
    note: 'In-sync replicas on other nodes take over. A partition without one stalls.',
    remedies: ids.map(node => ({
      // A clean shutdown would wait for the disk.
      text: `Kill node ${node} and check its volume.`,
      command: remedies.local('cluster', 'kill', node),
    })),
  }
}

export const slowDisk: HealthRule = (situation, remedies) => {
  const hung = hungNodes(situation)
  const ids = slowNodes(situation).filter(id => !hung.includes(id))
  if (ids.length === 0) return null
  return {
    rule: 'slowDisk',
    severity: 'warn',
    label: 'Slow disk',
    sentence: `${disksAre(ids)} slow.`,
    symptoms: withEffects(situation, 'diskSlow', ids),
    note: 'It delays writes with acks=all on every partition where it hosts an in-sync replica.',
    remedies: ids.flatMap(node => remedies.forSlowDisk(node)),
  }
}

export const soonFull: HealthRule = (situation, remedies) => {
  const ids = nodesWith(situation, 'diskLow').filter(id => !fullNodes(situation).includes(id))
  const [first] = openOf(situation.story, 'diskLow')
    .filter(({ node }) => ids.includes(node))
    .map(({ node, latest }) => {
      const inMs = latest.kind === 'disk.low' ? latest.facts.fullInMs : null
      return {
        node,
        latest,
        leftMs: inMs === null ? Infinity : latest.time + inMs - situation.nowMs,
      }
    })
    // If the estimated time has passed, the disk has stopped filling.
    .filter(({ leftMs }) => leftMs > 0 && leftMs < soonMs)
    .sort((a, b) => a.leftMs - b.leftMs)
  if (first === undefined) return null
  return {
    rule: 'soonFull',
    severity: 'warn',
    label: 'Low disk space',
    sentence: `At this rate, the disk of node ${first.node} will be full in about ${roughly(first.leftMs)}.`,
    symptoms: [first.latest],
    note: 'The node will then reject produce requests.',
    remedies: remedies.forFullDisk(first.node),
  }
}
