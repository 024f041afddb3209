/** Says what a restore keeps and loses. */
import { count } from '@trimaran/common/tool'
import { table } from '@trimaran/terminal/output'
import { type Plan, tallyOf } from './plan.ts'

const foldersOf = ({ verdicts }: Plan): string[] =>
  verdicts.flatMap(({ copy }) => copy.folders.map(({ path }) => path))

const damagedPlacesOf = ({ verdicts }: Plan): number =>
  verdicts.reduce((sum, { copy }) => sum + copy.survey.damagedPlaceCount, 0)

export const planJson = (plan: Plan) => ({
  topic: plan.target.name,
  partition: plan.partition,
  folders: foldersOf(plan),
  ...tallyOf([plan]),
  damagedPlaces: damagedPlacesOf(plan),
})

export function planLines(plans: readonly Plan[]): string[] {
  const rows = plans.map(plan => {
    const { lacking, present } = tallyOf([plan])
    return [plan.target.name, plan.partition, foldersOf(plan).length, lacking, present]
  })
  const { lacking, aborted, open, deleted, superseded, pastRetention } = tallyOf(plans)
  const damaged = plans.reduce((sum, plan) => sum + damagedPlacesOf(plan), 0)
  const records = (amount: number): string => count(amount, 'record')
  const notes: readonly (readonly [amount: number, text: string])[] = [
    [
      lacking,
      'The records go to the ends of their partitions, with their keys, headers and timestamps. They get new offsets:\n' +
        'consumers read them after newer records, and again if they had read them before.',
    ],
    [aborted, `Left out: ${records(aborted)} of aborted transactions.`],
    [
      open,
      `Left out: ${records(open)} of transactions whose outcome is not in the folders. --with-open-transactions takes them.`,
    ],
    [
      deleted,
      `Left out: ${records(deleted)} below the log start, which count as deleted. --with-deleted takes them.`,
    ],
    [
      superseded,
      `Left out: ${records(superseded)} of compacted topics, whose keys have newer values.`,
    ],
    [
      damaged,
      `Lost: the records in ${count(damaged, 'damaged place')}. trimaran dump-log FOLDER names them.`,
    ],
    [
      pastRetention,
      `Retention will soon delete ${records(pastRetention)} again, so their folders stay. Raise retention.ms first, or use --to.`,
    ],
  ]
  return [
    table(['TOPIC', 'PARTITION', 'FOLDERS', 'TO RESTORE', 'ALREADY THERE'], rows),
    '',
    ...notes.filter(([amount]) => amount > 0).map(([, text]) => text),
    ...[...Map.groupBy(plans, ({ target }) => target).values()].flatMap(topicLines),
  ]
}

function topicLines(plans: readonly Plan[]): string[] {
  const last = plans.findLast(plan => tallyOf([plan]).lacking > 0)
  if (last === undefined) return []
  const { name, topicId, partitionCount, isCompacted, keepsTimestamps } = last.target
  const partitions = count(last.partition + 1, 'partition')
  if (topicId === null)
    return [
      `${name} is created with ${partitions} and keeps its records for ever. For other settings, create it first.`,
    ]
  return [
    last.partition >= partitionCount &&
      `${name} grows to ${partitions}, which changes where keys go.`,
    isCompacted &&
      `${name} is compacted. Stop its producers first. A key whose tombstone compaction has removed comes back.`,
    !keepsTimestamps && `${name} has LogAppendTime, so the records get new timestamps.`,
  ].filter(line => line !== false)
}
