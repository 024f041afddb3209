import { enforcesSubnets } from '@trimaran/metadata'
import { randomUuid, Semaphore, sleepFor, type TopicId } from '@trimaran/common'
import type { RestoreProgress, RestoreReport } from './report.ts'
import { errorCodes } from '@trimaran/protocol'
import { inactiveSubnetsBlocker } from './access.ts'
import type { StaticConfig } from '../backup/format.ts'
import type { TierContext } from '../context.ts'
import { deleteObject } from '../deletion/rule.ts'
import { encodeJson } from '../format/document.ts'
import { brokerIdentity, waitForImage } from '../ownership/tier-updates.ts'
import { type FindReplica, RestoreExecutor } from './executor.ts'
import {
  createJob,
  formatBlockers,
  jobKey,
  type JobOptions,
  readJob,
  reportOf,
  type RestoreJob,
} from './job.ts'
import { type PlanOptions, planRestore } from './plan.ts'
import { RestoreError } from './source.ts'

/**
 * How long a plan is kept. `trimaran restore` starts its plan within seconds, and the plan of a dry
 * run would otherwise stay in memory forever.
 */
const planLifetimeMs = 300_000
const tierPollMs = 100
/** After five seconds, the controller's error tells the operator to start the other nodes. */
const tierPollsMax = 50

/**
 * Serves `trimaran restore` on one broker. Its methods throw RestoreError if they reject a request.
 */
export class Restores {
  readonly #context: TierContext
  readonly #staticConfig: StaticConfig
  readonly #findReplica: FindReplica
  /** A plan holds a metadata image in memory, so only one is made at a time. */
  readonly #planning = new Semaphore(1)
  #planned: { readonly tierId: string; readonly job: RestoreJob } | null = null
  #cancelExpiry: (() => void) | null = null
  #executor: RestoreExecutor | null = null

  constructor(context: TierContext, staticConfig: StaticConfig, findReplica: FindReplica) {
    this.#context = context
    this.#staticConfig = staticConfig
    this.#findReplica = findReplica
  }

  /** Starts or resumes this broker's part if the metadata show a restore in progress. */
  check(): void {
    const { tier } = this.#context.image()
    if (tier?.state !== 'restoring' || this.#executor?.tierId === tier.id) return
    this.#executor = new RestoreExecutor(this.#context, tier.id, this.#findReplica)
    void this.#executor.run()
  }

  progress(): RestoreProgress {
    const { tier } = this.#context.image()
    const progress = this.#executor?.progress ?? { loadedBytes: 0, totalBytes: 0, problem: null }
    if (tier === null || tier.inherited.length === 0) return { state: 'new', ...progress }
    return { state: tier.state === 'restoring' ? 'restoring' : 'restored', ...progress }
  }

  /**
   * Returns the restore in progress, or plans one. `tierId` becomes the cluster's new key prefix in
   * the bucket.
   */
  plan(options: PlanOptions & JobOptions): Promise<{ tierId: string; report: RestoreReport }> {
    const context = this.#context
    const { store, clock } = context
    return this.#planning.run(async () => {
      const { tier } = context.image()
      if (tier?.state === 'restoring') {
        const job = await readJob(store, tier.id)
        requireSameOptions(job, options)
        return { tierId: tier.id, report: reportOf(job) }
      }
      const plan = await planRestore(store, { ...options, clock })
      const job = await createJob(context, this.#staticConfig, plan, options)
      const tierId = randomUuid(context.random)
      this.#setPlan({ tierId, job })
      return { tierId, report: reportOf(job) }
    })
  }

  #setPlan(planned: { readonly tierId: string; readonly job: RestoreJob } | null): void {
    const { clock } = this.#context
    this.#planned = planned
    this.#cancelExpiry?.()
    this.#cancelExpiry =
      planned && clock.wakeAt(clock.monotonicMs() + planLifetimeMs, () => this.#setPlan(null))
  }

  /**
   * Starts the latest plan. The cluster must have no topics but `emptyTopicIds`, which it deletes.
   */
  async begin(tierId: string, emptyTopicIds: readonly TopicId[]): Promise<void> {
    const context = this.#context
    // A cluster that has just started is still creating its tier.
    for (let polls = 0; context.image().tier === null && polls < tierPollsMax; polls++)
      await sleepFor(context.clock, tierPollMs)
    if (context.image().tier?.id === tierId) return
    if (this.#planned?.tierId !== tierId)
      throw new RestoreError(
        'The plan has expired, or another one has replaced it. Run the command again.',
      )
    const { job } = this.#planned
    const blockers = job.blockers.length > 0 ? job.blockers : formatBlockers(context.image())
    if (blockers.length > 0) throw new RestoreError(blockers.join(' '))
    // A subnet may have been added since the plan was made.
    if (job.hasInactiveSubnets === true && enforcesSubnets(context.image()))
      throw new RestoreError(inactiveSubnetsBlocker)
    this.#setPlan(null)
    await context.store.put(jobKey(tierId), [encodeJson('restore-job', job)])
    const { errorCode, errorMessage } = await context.controller.request('beginRestore', {
      ...brokerIdentity(context),
      tierId,
      inheritedIds: job.tierIds,
      nextProducerId: job.nextProducerId,
      emptyTopicIds,
    })
    if (errorCode !== errorCodes.NONE) {
      // After any other error, an earlier attempt of the request may have succeeded.
      if (errorCode === errorCodes.POLICY_VIOLATION)
        await deleteObject(context, jobKey(tierId), { kind: 'control' })
      throw new RestoreError(errorMessage ?? `The controller returned error ${errorCode}.`)
    }
    await waitForImage(context, image => image.tier?.id === tierId)
  }
}

function requireSameOptions(
  { sourceTierId, topics, groupOffsetsTimeMs, keptUsers = [] }: RestoreJob,
  options: PlanOptions & JobOptions,
): void {
  const excluded = new Set(options.excludedTopics)
  const conflicts = topics.some(
    ({ id, name, coverage, replicationFactor }) =>
      replicationFactor > (options.replicationFactorMax ?? Infinity) ||
      (coverage !== 'excluded' && (excluded.has(name) || excluded.has(id))),
  )
  const excludedPartitions = topics.flatMap(({ name, partitions }) =>
    partitions.filter(each => each.isExcluded).map(each => `${name}:${each.partition}`),
  )
  const areApplied =
    (options.excludedPartitions ?? []).every(name => excludedPartitions.includes(name)) &&
    (options.keptUsers ?? []).every(user => keptUsers.includes(user)) &&
    (options.usesLatestOffsets !== true || groupOffsetsTimeMs === undefined)
  if (!conflicts && areApplied && (options.tierId ?? sourceTierId) === sourceTierId) return
  throw new RestoreError(
    `A restore from tier ID ${sourceTierId} is in progress with other options. Omit the options to ` +
      'wait for it, or start again with a new cluster.',
  )
}
