/**
 * Prevents the reuse of schema IDs after a rollback to a disk backup. The abandoned history may
 * have assigned the next IDs, and `quorum recover` adopts its records.
 *
 * A rollback restarts every broker, so each checks the bucket once, before its first new ID. If the
 * result is inconclusive, as in an outage, the registration succeeds with an ID beyond a gap.
 */
import { waitAtMost } from '@trimaran/common'
import { type Tier, tiersWithUnloadedSchemas } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { isOperationalError } from '../operational-error.ts'
import { isDisplaced, Lease, OwnershipConflict } from '../ownership/lease.ts'
import type { RollbackGuard } from '../ownership/rollback.ts'
import type { FetchHighWatermarks } from './checkpoints.ts'
import { findSchemaBackups } from './schema-backups.ts'

/** One request waits this long for the check, which leaves time to reach the controller. */
const requestWaitMs = 1000
/** An unresponsive store delays a registration by this much of its 15 s timeout. */
const checkTimeoutMs = 4000
/**
 * A full registry has 100,000 versions. The size of the gap is random, because the abandoned
 * history may have left one at the same ID.
 */
const gapMin = 100_000
const gapMax = 1_000_000

type Verdict = 'current' | 'unknown' | 'conflict'

type SchemaIdPermission =
  | { readonly kind: 'rolledBack' }
  | { readonly kind: 'checking' }
  /** A new ID must skip `gap` IDs. */
  | { readonly kind: 'allowed'; readonly gap: number }

export class SchemaIdGuard {
  readonly #context: TierContext
  readonly #rollback: Pick<RollbackGuard, 'isRolledBack'>
  readonly #fetchHighWatermarks: FetchHighWatermarks
  #check: { readonly verdict: Promise<Verdict>; readonly startedMs: number } | null = null
  #hasAllocated = false

  constructor(
    context: TierContext,
    rollback: Pick<RollbackGuard, 'isRolledBack'>,
    fetchHighWatermarks: FetchHighWatermarks,
  ) {
    this.#context = context
    this.#rollback = rollback
    this.#fetchHighWatermarks = fetchHighWatermarks
  }

  /** An import brings its own ID, so a gap would not help it. */
  async permitNewId(kind: 'allocated' | 'imported'): Promise<SchemaIdPermission> {
    const { clock, image, random } = this.#context
    const { tier } = image()
    if (this.#rollback.isRolledBack) return { kind: 'rolledBack' }
    if (this.#hasAllocated || tier === null || kind === 'imported')
      return { kind: 'allowed', gap: 0 }
    const check = (this.#check ??= { verdict: this.#judge(tier), startedMs: clock.monotonicMs() })
    const remainingMs = check.startedMs + checkTimeoutMs - clock.monotonicMs()
    const waitMs = Math.max(0, Math.min(requestWaitMs, remainingMs))
    const verdict = await waitAtMost(clock, waitMs, check.verdict)
    if (verdict === undefined && remainingMs > waitMs) return { kind: 'checking' }
    this.#check = null
    if (verdict === 'conflict') return { kind: 'rolledBack' }
    return { kind: 'allowed', gap: verdict === 'current' ? 0 : random.between(gapMin, gapMax) }
  }

  /** Call it once the controller has stored a new ID. Later IDs are higher, and so are safe too. */
  onAllocated(): void {
    this.#hasAllocated = true
  }

  async #judge(tier: Tier): Promise<Verdict> {
    const context = this.#context
    // Two recoveries from the same metadata add the same margin to the IDs.
    if (tier.state !== 'active' || tiersWithUnloadedSchemas(context.image()).length > 0)
      return 'unknown'
    try {
      await new Lease(context).check()
      // A recent snapshot of running nodes still has valid lease tokens.
      for (const { topicId, nextOffset } of await findSchemaBackups(context, tier.id)) {
        if (!context.image().topicsById.has(topicId)) return 'unknown'
        const [highWatermark = -1] = await this.#fetchHighWatermarks([{ topicId, partition: 0 }])
        if (nextOffset > highWatermark) return 'unknown'
      }
      return 'current'
    } catch (error) {
      if (!isOperationalError(error)) throw error
      // A cluster that has lost its lease to a running clone may be production, and keeps serving.
      const isConflict =
        error instanceof OwnershipConflict && !isDisplaced(context.image().tier ?? tier)
      return isConflict ? 'conflict' : 'unknown'
    }
  }
}
