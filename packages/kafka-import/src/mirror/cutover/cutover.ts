/**
 * What `promote` and `back` share. Each command first raises the revisions of its topics, so the
 * latest command takes over, and the target rejects further changes by earlier ones.
 */
import { fetchAuthorizedTopics } from '@trimaran/admin/client'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { CliError } from '@trimaran/common/tool'
import type { MirrorState } from '@trimaran/metadata'
import type { MirrorContext } from '../context.ts'
import { isSameTopic } from '../plan/decision.ts'
import { matchesTopic } from '../plan/selection.ts'
import { alterMirrors, describeMirrors, type Mirror } from '../target-state.ts'
import { ClusterLogs } from './cluster-logs.ts'
import { type CutoverDetails, decodeDetails, encodeDetails } from './details.ts'
import { CutoverRefusal, refuseIfAny } from './refusal.ts'

export interface CutoverOptions {
  /** Names, or prefixes that end in `*`. The default is every topic in a suitable state. */
  readonly topics?: readonly string[] | undefined
  /** Requests consent to the described changes on the source. */
  readonly confirm: (changes: readonly string[]) => Promise<boolean>
  /** Accepts groups that also have offsets for topics that stay on the other cluster. */
  readonly allowsSplitGroups?: boolean | undefined
  /** Copies schemas in the direction of the cutover. `check` writes nothing. */
  readonly schemas?: { check(): Promise<unknown>; copy(): Promise<unknown> } | undefined
}

export interface CutoverResult {
  /** Includes the selected topics that had already moved. */
  readonly topics: readonly string[]
  /** The groups whose offsets this command copied. */
  readonly groups: readonly string[]
}

export type CutoverTopic = Mirror & CutoverDetails

export const withDetails = (mirror: Mirror): CutoverTopic => ({
  ...decodeDetails(mirror.details),
  ...mirror,
})

export const namesOf = (topics: readonly Mirror[]): string[] => topics.map(({ name }) => name)

/** Returns the topics of this source, and those that are selected. */
export async function selectTopics(
  { source, target }: MirrorContext,
  {
    topics: names = [],
    skipsSource = false,
  }: Pick<CutoverOptions, 'topics'> & { readonly skipsSource?: boolean },
  states: readonly MirrorState[],
): Promise<{ all: CutoverTopic[]; selected: CutoverTopic[] }> {
  const mirrors = await describeMirrors(target)
  const clusterId = skipsSource
    ? (mirrors.find(each => each.state === 'frozen')?.sourceClusterId ??
      mirrors[0]?.sourceClusterId)
    : (await source.metadata([])).clusterId
  const all = mirrors.filter(each => each.sourceClusterId === (clusterId ?? '')).map(withDetails)
  const suitable = all.filter(each => states.includes(each.state))
  const expected = states.join(' or ')
  refuseIfAny(
    'notReady',
    names.flatMap(pattern => {
      if (suitable.some(({ name }) => matchesTopic(pattern, name))) return []
      const found = all.find(({ name }) => matchesTopic(pattern, name))
      if (found === undefined) return `"${pattern}" matches no mirror of the cluster ${clusterId}.`
      return `The topic "${found.name}" is ${found.state}, not ${expected}.`
    }),
  )
  const selected = suitable.filter(
    ({ name }) => names.length === 0 || names.some(pattern => matchesTopic(pattern, name)),
  )
  if (selected.length > 0) return { all, selected }
  throw new CutoverRefusal('notReady', [
    `No topic of the cluster ${clusterId} is ${expected}. Check --source, and run "trimaran mirror status".`,
  ])
}

/** Leaves out the topics that were deleted or recreated, which must not block a cancellation. */
export async function stillOnSource(
  { source }: MirrorContext,
  topics: readonly CutoverTopic[],
): Promise<CutoverTopic[]> {
  const found = await fetchAuthorizedTopics(source, namesOf(topics))
  const byName = new Map(
    found.filter(each => each.partitions.length > 0).map(each => [each.name, each]),
  )
  return topics.filter(each => byName.has(each.name) && isSameTopic(each, byName.get(each.name)!))
}

/** With one fetch buffered for each, this many partitions need a few megabytes. */
export const concurrentPartitionsMax = 32

export class Cutover {
  readonly context: MirrorContext
  readonly source: ClusterLogs
  readonly target: ClusterLogs
  /** The topics as this command last stored or read them. */
  topics: readonly CutoverTopic[]
  /** Whether this command has sent a request that sets or lifts the fence. */
  hasAlteredConfigs = false

  constructor(context: MirrorContext, topics: readonly CutoverTopic[]) {
    this.context = context
    this.topics = topics
    this.source = new ClusterLogs(
      context.source,
      'source',
      new Map(topics.map(each => [each.name, each.sourceTopicId])),
    )
    this.target = new ClusterLogs(
      context.target,
      'target',
      new Map(topics.map(each => [each.name, each.topicId])),
    )
  }

  restrictTo(topics: readonly Mirror[]): Cutover {
    const names = new Set(namesOf(topics))
    return new Cutover(
      this.context,
      this.topics.filter(({ name }) => names.has(name)),
    )
  }

  /** Reports the next step, unless the command was interrupted. */
  progress(message: string): void {
    if (this.context.signal.aborted) throw new CliError('The command was interrupted.')
    this.context.onEvent({ kind: 'progress', message })
  }

  warn(message: string): void {
    this.context.onEvent({ kind: 'warning', message })
  }

  /** Maps the items with bounded concurrency, and reports the progress. */
  async flatMap<T, R>(
    step: string,
    items: Iterable<T>,
    map: (item: T) => Promise<readonly R[]>,
  ): Promise<R[]> {
    const all = [...items]
    const results: (readonly R[])[] = []
    for (const chunk of splitIntoChunks(all, concurrentPartitionsMax)) {
      this.progress(`${step}: ${results.length} of ${all.length}`)
      results.push(...(await Promise.all(chunk.map(map))))
    }
    return results.flat()
  }

  /** Changes all topics atomically. Details that `change` omits are kept. */
  async store(
    change: (topic: CutoverTopic) => CutoverDetails & { state?: MirrorState },
  ): Promise<void> {
    const changes = this.topics.map(topic => {
      const { state = topic.state, ...details } = change(topic)
      return {
        ...topic,
        ...details,
        state,
        details: encodeDetails({ ...decodeDetails(topic.details), ...details }),
      }
    })
    const stored = await alterMirrors(this.context.target, changes)
    this.topics = changes.map((topic, index) => ({ ...topic, revision: stored[index]!.revision }))
  }

  /** Returns the current topics if another command has changed any of them, and otherwise null. */
  async findTakeover(topics = this.topics): Promise<CutoverTopic[] | null> {
    const current = await describeMirrors(this.context.target, namesOf(topics))
    const revisions = new Map(current.map(each => [each.topicId, each.revision]))
    const isUnchanged = topics.every(each => revisions.get(each.topicId) === each.revision)
    return isUnchanged ? null : current.map(withDetails)
  }

  /** Precedes each change of the source, which cannot check revisions itself. */
  async requireOwnership(topics = this.topics): Promise<void> {
    if ((await this.findTakeover(topics)) !== null) throw takenOver()
  }

  /** After a takeover, succeeds only if the other command has done this command's work. */
  requireFinished(current: readonly CutoverTopic[], state: MirrorState): void {
    if (current.filter(each => each.state === state).length < this.topics.length) throw takenOver()
  }
}

const takenOver = (): CutoverRefusal =>
  new CutoverRefusal('conflict', [
    'Another command has taken over these topics. "trimaran mirror status" shows their state.',
  ])

export async function requireConsent(
  { confirm }: CutoverOptions,
  changes: readonly string[],
): Promise<void> {
  if (!(await confirm(changes)))
    throw new CutoverRefusal('declined', [
      'The source was not changed. To consent without a prompt, add --yes.',
    ])
}
