/**
 * What `run` repeats beside the copy, so that the target can take over without the source. Whatever
 * these jobs cannot copy is recorded in the inventory on the target.
 */
import { toPartitionName } from '@trimaran/client/partition-name'
import { type Difference, mergeSections, type Selection } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '../context.ts'
import type { StoppedPartition } from '../copy/stops.ts'
import { type CutoverTopic, withDetails } from '../cutover/details.ts'
import { compareAccess } from '../inventory/access.ts'
import { type Checks, withChecks } from '../inventory/items.ts'
import { readInventories, withoutPromoted, writeInventory } from '../inventory/store.ts'
import { compareTopics, divideTopics, readListing, requireSource } from '../inventory/topics.ts'
import { isSameTopic } from '../plan/decision.ts'
import type { PlanOptions } from '../plan/plan.ts'
import { namesOf, Rejection } from '../rejection.ts'
import { failureMessage } from '../requests.ts'
import type { SchemaCopyOptions, SchemaCopyResult } from '../schemas.ts'
import { describeMirrors, MirrorConflictError } from '../target-state.ts'
import { Jobs } from './jobs.ts'
import { NewTopics } from './new-topics.ts'
import { type CopierFacts, observeSource } from './observer.ts'
import { lockingHooks } from './schema-lock.ts'

export interface StandbyOptions extends PlanOptions {
  /** Keeps the target's ACLs and quotas equal to the source's, instead of only comparing them. */
  readonly syncAccess?: boolean | undefined
}

interface Copy {
  readonly sourceClusterId: string
  readonly selection: Selection
  /** The copier's topics. New ones are added to this list. */
  readonly topics: string[]
  readonly stopped: () => readonly StoppedPartition[]
  /** The mirrors that the copier cannot keep current. */
  readonly faults: () => readonly Difference[]
}

/** False during a promotion, and after the last one. */
const isUndisturbed = (mirroring: readonly CutoverTopic[]): boolean =>
  mirroring.length > 0 && mirroring.every(each => each.step === undefined)

/** A schema pass reads both registries completely, and managed ones limit the request rate. */
const slow = { intervalMs: 5000, pauseFactor: 4 }
/** The offsets are as old as one interval and one pass, which must stay below five seconds. */
const fast = { intervalMs: 2000, pauseFactor: 0.25 }

/** These topics also have metrics of their own, and must not displace the missing ones. */
const listedFaultsMax = 20

export class Standby {
  readonly #context: MirrorContext
  readonly #options: StandbyOptions
  readonly #copy: Copy
  readonly #stopping = new AbortController()
  readonly #jobs: Jobs
  readonly #newTopics: NewTopics
  #selection: Selection
  /** The exclusions that have been reported for matching nothing. */
  #unmatched: ReadonlySet<string> = new Set()
  #schemasAtMs: CopierFacts['schemasAtMs']
  /** A schema pass that has begun to write, and has subjects in IMPORT mode until it ends. */
  #schemaWrites: Promise<unknown> | null = null

  constructor(context: MirrorContext, options: StandbyOptions, copy: Copy) {
    const signal = AbortSignal.any([context.signal, this.#stopping.signal])
    const onEvent: MirrorContext['onEvent'] = event => {
      if (!signal.aborted && event.kind !== 'progress') context.onEvent(event)
    }
    this.#context = { ...context, signal, onEvent }
    this.#options = options
    this.#copy = copy
    this.#selection = copy.selection
    this.#jobs = new Jobs(this.#context)
    this.#newTopics = new NewTopics(this.#context, options)
    if (options.schemas === undefined) this.#schemasAtMs = null
  }

  /** Unless it resumes the schemas, it completes one pass of them first, and throws its failure. */
  async start({ resumesSchemas }: { readonly resumesSchemas: boolean }): Promise<void> {
    const { target, clock, signal } = this.#context
    const { schemas } = this.#options
    const jobs = this.#jobs
    // What an earlier copier has found stays known, even if the source fails before the next pass.
    const recorded = mergeSections(await readInventories(target, await this.#mirroring()))
    jobs.sections = withChecks(recorded, schemas === undefined ? { subject: null } : {}, 0)
    const record = { action: 'record the inventory', kinds: [], pass: () => this.#record() }
    // A restart without options needs the selection.
    await jobs.runPass({ ...record, ...fast })
    if (schemas !== undefined) {
      const startedAtMs = clock.wallMs()
      const first = resumesSchemas ? null : await this.#copySchemas({})
      jobs.sections = withChecks(jobs.sections, first ?? {}, startedAtMs)
      const onProgress = () => signal.throwIfAborted()
      const pass = () => this.#copySchemas({ onProgress, skipsConflicts: true })
      const job = { action: 'copy the schemas', kinds: ['subject'], ...slow, pass } as const
      jobs.add(job, resumesSchemas ? 0 : slow.intervalMs)
    }
    jobs.add({ action: 'copy all topics', kinds: ['topic'], ...slow, pass: () => this.#follow() })
    jobs.add({
      action: 'match the users, ACLs and quotas',
      kinds: ['user', 'acl', 'quota'],
      ...slow,
      pass: () => this.#matchAccess(),
    })
    const observe = () => this.#observe()
    jobs.add({ action: 'copy the group offsets', kinds: ['group'], ...fast, pass: observe })
    jobs.add({ ...record, ...fast }, fast.intervalMs / 2)
  }

  /** Runs each job once more, so that the target's figures match the end of the copy. */
  finish(): Promise<void> {
    return this.#jobs.finish()
  }

  /** Abandons the requests in flight, which is as safe as a crash. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#jobs.stop()
    await Promise.allSettled([this.#schemaWrites])
  }

  async #mirroring(): Promise<CutoverTopic[]> {
    const mirrors = await describeMirrors(this.#context.target, this.#copy.topics)
    return mirrors.filter(each => each.state === 'mirroring').map(withDetails)
  }

  async #record(): Promise<Checks | null> {
    const stopped = new Set(this.#copy.stopped().map(each => each.topic))
    // The inventory is stored with the first topic, and a stopped one is likely to be deleted.
    const mirrors = (await this.#mirroring())
      .filter(each => each.step === undefined)
      .toSorted((a, b) => Number(stopped.has(a.name)) - Number(stopped.has(b.name)))
    if (mirrors.length === 0) return null
    this.#context.signal.throwIfAborted()
    await writeInventory(this.#context.target, mirrors, {
      selection: this.#selection,
      isContinuous: this.#options.isContinuous === true,
      sections: this.#jobs.sections,
    })
    return {}
  }

  async #follow(): Promise<Checks | null> {
    const context = this.#context
    const { sourceClusterId, selection, topics } = this.#copy
    if (!isUndisturbed(await this.#mirroring())) return null
    let listing = await readListing(context)
    requireSource(listing, sourceClusterId)
    const causes = new Map<string, string>()
    if (this.#options.isContinuous && !selection.isAssumed) {
      const { names, unmirrored } = await divideTopics(context.target, listing, selection)
      // An interrupted start, or another copier, may have left a mirror that nobody copies.
      const copying = listing.mirrors.filter(at => ['preparing', 'mirroring'].includes(at.state))
      const wanted = new Set(namesOf(copying)).intersection(new Set(names))
      // A mirror that the user has deleted on the target is copied again, if the source has it.
      const gone = new Set(topics).difference(new Set(namesOf(listing.mirrors)))
      topics.splice(0, topics.length, ...topics.filter(name => !gone.has(name)))
      const added = [...wanted.union(new Set(unmirrored)).difference(new Set(topics))]
      const failure = await this.#newTopics.follow(added, topics).catch(failureMessage)
      if (typeof failure === 'string') for (const name of added) causes.set(name, failure)
      for (const [name, reason] of this.#newTopics.rejections) causes.set(name, reason)
      // The source is not listed again, or a topic that is created meanwhile would look rejected.
      if (added.length > 0) listing = { ...listing, mirrors: await describeMirrors(context.target) }
    }
    const { count, differences } = await compareTopics(context, listing, selection, causes)
    const byTopic = new Map(this.#copy.faults().map(each => [each.name, each]))
    const faults = [...byTopic.values()].slice(0, listedFaultsMax)
    const all = new Map([...faults, ...differences].map(each => [each.name, each]))
    return { topic: { count, differences: [...all.values()] } }
  }

  async #matchAccess(): Promise<Checks | null> {
    const mirrors = await this.#mirroring()
    if (!isUndisturbed(mirrors)) return null
    const context = this.#context
    await this.#requireOriginalSource(mirrors)
    const selection = withoutPromoted(this.#selection, await describeMirrors(context.target))
    const sync = { topics: namesOf(mirrors), findObstacle: () => this.#findSyncObstacle(mirrors) }
    const result = await compareAccess(
      context,
      selection,
      this.#options.syncAccess ? sync : undefined,
    )
    for (const each of new Set(result.unmatched).difference(this.#unmatched))
      context.onEvent({
        kind: 'warning',
        message: `--exclude ${each} matches nothing on either cluster.`,
      })
    this.#unmatched = new Set(result.unmatched)
    this.#selection = { ...this.#selection, copierPrincipal: result.principal }
    return result.checks
  }

  async #findSyncObstacle(mirrors: readonly CutoverTopic[]): Promise<string | null> {
    const { target, signal } = this.#context
    if (this.#selection.isAssumed)
      return "--sync-access changes nothing while the mirror's selection is unknown. Restart trimaran mirror run with --topic, or with --topic '*'."
    await this.#requireOriginalSource(mirrors)
    const listing = await readListing(this.#context)
    const { finished } = await divideTopics(target, listing, { topics: [] })
    const own = listing.mirrors.filter(each => each.sourceClusterId === listing.sourceClusterId)
    // Revoking the applications that have moved, on the source, must not revoke them here.
    if (finished.length > 0 || own.some(each => each.state === 'promoted'))
      return '--sync-access changes nothing once a topic has been promoted. Make this change yourself.'
    if (!isUndisturbed(await this.#mirroring()))
      throw new MirrorConflictError('A promotion has begun.')
    signal.throwIfAborted()
    return null
  }

  /** A source that was rebuilt with its cluster ID has no ACLs, and must not erase the target's. */
  async #requireOriginalSource(mirrors: readonly CutoverTopic[]): Promise<void> {
    const { clusterId, topics } = await this.#context.source.metadata(namesOf(mirrors))
    const byName = new Map(topics.filter(at => at.partitions.length > 0).map(at => [at.name, at]))
    const isOriginal =
      clusterId === this.#copy.sourceClusterId &&
      mirrors.some(each => byName.has(each.name) && isSameTopic(each, byName.get(each.name)!))
    if (!isOriginal)
      throw new Rejection('The source has none of the mirrored topics, so it may be another one.')
  }

  async #observe(): Promise<Checks | null> {
    const mirrors = await this.#mirroring()
    const stops = new Map(this.#copy.stopped().map(each => [toPartitionName(each), each]))
    const facts = { stops, schemasAtMs: this.#schemasAtMs }
    const group = await observeSource(this.#context, mirrors, facts)
    return mirrors.some(each => each.step === undefined) ? { group } : null
  }

  async #copySchemas(options: SchemaCopyOptions): Promise<Checks | null> {
    const mirrors = await this.#mirroring()
    if (!isUndisturbed(mirrors)) return null
    const startedAtMs = this.#context.clock.wallMs()
    const { beforeWrite, afterWrites } = await lockingHooks(this.#context, mirrors)
    const copying: Promise<SchemaCopyResult> = this.#options.schemas!.copy({
      ...options,
      afterWrites,
      beforeWrite: subject => {
        this.#schemaWrites = copying
        return beforeWrite(subject)
      },
    })
    try {
      const { subjectCount, skipped } = await copying
      // A failover reports the time of the last complete copy.
      if (skipped.length === 0) this.#schemasAtMs = startedAtMs
      return { subject: { count: subjectCount, differences: skipped } }
    } catch (error) {
      // A promotion has begun, and copies the remaining schemas if it can.
      if (!(error instanceof MirrorConflictError)) throw error
      return null
    }
  }
}
