/** The rules for disks that are full, filling, slow or hung. */
import type { NodeId } from '@trimaran/common'
import type { Condition, ConditionKind } from '../conditions.ts'
import type { StoryEvent } from '../story.ts'
import { openOf, type Situation } from '../view.ts'
import { ascending, nodes, roughly } from '../words.ts'
import { type Find, ofNodes, shortText, riskOf } from './finding.ts'

/** A healthy device that has much to write back may take a second or two. */
const diskWaitMsMax = 3000
const soonMs = 6 * 3_600_000

const reportHoldsMs = 600_000

/** Returns the nodes that are there, and whose disks have this trouble by their events. */
function nodesWith(situation: Situation, kind: ConditionKind): NodeId[] {
  // The controller hears when a disk's trouble begins, and not when it ends.
  const holds = ({ latest }: Condition): boolean =>
    latest.kind !== 'disk.reported' || situation.nowMs - latest.time < reportHoldsMs
  const ids = openOf(situation.story, kind)
    .filter(holds)
    .map(({ node }) => node)
  return ascending(ids).filter(id => !situation.away.includes(id))
}

/** A node's present word counts, and its events only where there is none. */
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

/** Returns the last effect of a disk's trouble, so that the chain shows what it has done. */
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

export const diskFull: Find = (situation, remedies) => {
  const ids = fullNodes(situation)
  if (ids.length === 0) return null
  return {
    rule: 'diskFull',
    severity: 'bad',
    label: 'Disk full',
    sentence: fullText(ids),
    symptoms: withEffects(situation, 'diskFull', ids),
    note: riskOf(situation) === null ? shortText(situation) : null,
    remedies: ids.flatMap(node => remedies.forFullDisk(node)),
  }
}

/** A hung disk can get its node fenced, so the node counts for as long as it responds. */
const hungNodes = ({ story, view }: Situation): NodeId[] =>
  ascending(openOf(story, 'diskHung').map(({ node }) => node)).filter(
    node => view === null || view.nodes.some(({ id, answers }) => id === node && answers === true),
  )

export const diskHung: Find = (situation, remedies) => {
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

export const slowDisk: Find = (situation, remedies) => {
  const hung = hungNodes(situation)
  const ids = slowNodes(situation).filter(id => !hung.includes(id))
  if (ids.length === 0) return null
  return {
    rule: 'slowDisk',
    severity: 'warn',
    label: 'Slow disk',
    sentence: `${disksAre(ids)} slow.`,
    symptoms: withEffects(situation, 'diskSlow', ids),
    note: 'Writes with acks=all wait for it wherever it is in sync.',
    remedies: ids.flatMap(node => remedies.forSlowDisk(node)),
  }
}

export const soonFull: Find = (situation, remedies) => {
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
    // An estimate that has passed was wrong: the disk has stopped filling.
    .filter(({ leftMs }) => leftMs > 0 && leftMs < soonMs)
    .sort((a, b) => a.leftMs - b.leftMs)
  if (first === undefined) return null
  return {
    rule: 'soonFull',
    severity: 'warn',
    label: 'Disk runs low',
    sentence: `At this rate, the disk of node ${first.node} is full in about ${roughly(first.leftMs)}.`,
    symptoms: [first.latest],
    note: 'It then refuses producers.',
    remedies: remedies.forFullDisk(first.node),
  }
}
