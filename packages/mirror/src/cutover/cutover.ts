/**
 * What `promote` and `back` share. Each command first raises the revisions of its topics, so the
 * latest command takes over, and the target rejects further changes by earlier ones.
 */
import { fetchAuthorizedTopics } from '@trimaran/admin/client'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { CliError } from '@trimaran/common/tool'
import type { MirrorState } from '@trimaran/metadata'
import { ClusterLogs } from '../cluster-logs.ts'
import type { MirrorContext } from '../context.ts'
import { isSameTopic } from '../plan/decision.ts'
import { matchesAny, matchesTopic } from '../plan/selection.ts'
import { namesOf, rejectIfAny, Rejection } from '../rejection.ts'
import type { SchemaAccess } from '../schemas.ts'
import { alterMirrors, describeMirrors, recoveryAdvice } from '../target-state.ts'
import { type CutoverTopic, type TopicChange, withChange, withDetails } from './details.ts'

export interface CutoverOptions extends SchemaAccess {
  /** Names, or prefixes that end in `*`. The default is every topic in a suitable state. */
  readonly topics?: readonly string[] | undefined
  /** Names or prefixes of the inventory's items that may stay on the source. */
  readonly leaveBehind?: readonly string[] | undefined
  /** Requests consent to the described changes on the source. */
  readonly confirm: (changes: readonly string[]) => Promise<boolean>
  /** Accepts groups that also have offsets for topics that stay on the other cluster. */
  readonly allowSplitGroups?: boolean | undefined
  /** Blocks writes even if producers are running. */
  readonly allowRunningProducers?: boolean | undefined
  /** How long the topics must have received no records before writes are blocked. */
  readonly quietPeriodMs?: number | undefined
  /** How long to wait for the groups' members to leave. */
  readonly departureTimeoutMs?: number | undefined
  /** The user has blocked writes, so the command does not set the fence. */
  readonly sourceFenced?: boolean | undefined
  /** The user confirms that no offset commit of an earlier `back` can reach the source. */
  readonly breakLock?: boolean | undefined
}

const nextSteps: Partial<Record<MirrorState, string>> = {
  preparing: 'Start its copy with "trimaran mirror run".',
  mirroring: 'Promote it first, or abandon an unfinished promotion with "promote --cancel".',
  promoted: 'To return it to the source, run "trimaran mirror back".',
  frozen: 'Finish its return with "trimaran mirror back", or add --cancel to that command.',
  returned: 'To migrate it again, delete it on the target, and run "trimaran mirror run".',
  unconfirmed: recoveryAdvice,
  suspended: 'Run "trimaran mirror recover" with --state promoted, frozen or returned.',
}

/** Rejects a pattern that matches no topic in one of the states. */
export function matchMirrors(
  all: readonly CutoverTopic[],
  states: readonly MirrorState[],
  topics: readonly string[] = [],
): CutoverTopic[] {
  const patterns = topics.length === 0 ? ['*'] : topics
  const selected = all.filter(
    each => states.includes(each.state) && matchesAny(patterns, each.name),
  )
  const reasons = patterns.flatMap(pattern => {
    if (selected.some(({ name }) => matchesTopic(pattern, name))) return []
    const found = all.find(({ name }) => matchesTopic(pattern, name))
    if (found?.state === 'promoted' && found.sourceLostAtMs !== undefined)
      return `The topic "${found.name}" was promoted with --source-lost, which cannot be undone. To fail back, mirror it in the other direction.`
    if (found) return `The topic "${found.name}" is ${found.state}. ${nextSteps[found.state]}`
    if (topics.length === 0)
      return 'There is no mirror, or all mirrors are finished. Check the cluster addresses. "trimaran mirror run" starts a copy.'
    return `"${pattern}" matches no mirror. Check --topic and the cluster addresses. "trimaran mirror run" starts a copy.`
  })
  // That one source is fenced or retired says nothing about another.
  if (topics.length === 0 && new Set(selected.map(each => each.sourceClusterId)).size > 1)
    reasons.push('The target has topics from several source clusters. Select them with --topic.')
  rejectIfAny(reasons)
  return selected
}

/** Returns the topics of this source, or with `sourceFenced` of any, and the selected ones. */
export async function selectMirrors(
  context: MirrorContext,
  { topics, sourceFenced: skipsSource }: Partial<CutoverOptions>,
  states: readonly MirrorState[],
): Promise<{ all: CutoverTopic[]; selected: Cutover }> {
  const mirrors = await describeMirrors(context.target)
  const id = skipsSource ? null : ((await context.source.metadata([])).clusterId ?? '')
  const all = mirrors.filter(each => skipsSource || each.sourceClusterId === id).map(withDetails)
  return { all, selected: new Cutover(context, matchMirrors(all, states, topics)) }
}

/** Leaves out the topics that were deleted or recreated, which must not block a cancellation. */
export async function stillOnSource(cutover: Cutover): Promise<Cutover> {
  if (cutover.topics.length === 0) return cutover
  const found = await fetchAuthorizedTopics(cutover.source.client, namesOf(cutover.topics))
  const existing = found.filter(each => each.partitions.length > 0)
  const byName = new Map(existing.map(each => [each.name, each]))
  return cutover.filter(each => byName.has(each.name) && isSameTopic(each, byName.get(each.name)!))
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
    const reported = new Set<string>()
    const warnOnce = (message: string): void => {
      if (!reported.has(message)) this.warn(message)
      reported.add(message)
    }
    this.source = new ClusterLogs(context.source, 'source', topics, warnOnce)
    this.target = new ClusterLogs(context.target, 'target', topics, warnOnce)
  }

  filter(predicate: (topic: CutoverTopic) => unknown): Cutover {
    return new Cutover(this.context, this.topics.filter(predicate))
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
  async flatMap<T, R>(step: string, items: Iterable<T>, map: (item: T) => Promise<R | R[]>) {
    const all = [...items]
    const results: (R | R[])[] = []
    for (const chunk of splitIntoChunks(all, concurrentPartitionsMax)) {
      this.progress(`${step}: ${results.length} of ${all.length}`)
      results.push(...(await Promise.all(chunk.map(map))))
    }
    return results.flat() as R[]
  }

  /** Changes all topics atomically. Details that `change` omits are kept. */
  async store(change: (topic: CutoverTopic) => TopicChange): Promise<void> {
    const changes = this.topics.map(topic => withChange(topic, change(topic)))
    this.context.onStore?.(changes)
    if (changes.length > 0) this.topics = await alterMirrors(this.context.target, changes)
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
}

export const takenOver = (): Rejection =>
  new Rejection(
    'Another command has taken over these topics. "trimaran mirror status" shows their state.',
  )

export async function requireConsent({ confirm }: CutoverOptions, changes: readonly string[]) {
  if (!(await confirm(changes)))
    throw new Rejection('The source was not changed. To consent without a prompt, add --yes.')
}
