/** Starts mirrors for the topics that are created on the source while `run` is running. */
import { ClientError } from '@trimaran/client'
import type { MirrorContext } from '../context.ts'
import { planMirror, type PlanOptions } from '../plan/plan.ts'
import { prepareTarget } from '../plan/prepare.ts'
import { listNames, Rejection } from '../rejection.ts'
import { recordSchemaCopy } from '../schemas.ts'

/** A plan fetches from every partition, and a rejection lasts until somebody acts. */
const rejectionRetryMs = 30_000

/** Returns null for a failure that would also affect the other topics. */
function reasonsOf(error: unknown): readonly string[] | null {
  if (error instanceof Rejection) return error.reasons
  return error instanceof ClientError && error.problem.kind !== 'unreachable'
    ? [error.message]
    : null
}

export class NewTopics {
  readonly #context: MirrorContext
  readonly #options: PlanOptions
  readonly #rejections = new Map<string, { readonly reason: string; readonly atMs: number }>()

  constructor(context: MirrorContext, options: PlanOptions) {
    this.#context = context
    this.#options = options
  }

  /** Why each topic could not be started. */
  get rejections(): Map<string, string> {
    return new Map(Array.from(this.#rejections, ([name, { reason }]) => [name, reason]))
  }

  /** Starts the mirrors of `added`, and appends the names of those that it started to `topics`. */
  async follow(added: readonly string[], topics: string[]): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs()
    for (const name of new Set(this.#rejections.keys()).difference(new Set(added)))
      this.#rejections.delete(name)
    const due = added.filter(
      name => nowMs - (this.#rejections.get(name)?.atMs ?? -Infinity) >= rejectionRetryMs,
    )
    if (due.length > 0) await this.#start(due, topics)
  }

  /** Halves a rejected selection, so that one topic does not hold back the others. */
  async #start(names: readonly string[], topics: string[]): Promise<void> {
    const context = this.#context
    const { acceptUnverifiedSource, schemas } = this.#options
    try {
      const options = { topics: names, acceptUnverifiedSource, skipSchemas: true }
      const plan = await planMirror(context, options, { checksReadiness: false })
      context.signal.throwIfAborted()
      // The other issues would describe a migration of these topics alone.
      await prepareTarget(context, { ...plan, issues: plan.issues.filter(each => each.blocksCopy) })
      if (schemas !== undefined) await recordSchemaCopy(context, plan.sourceClusterId)
    } catch (error) {
      const reasons = reasonsOf(error)
      if (reasons === null) throw error
      if (names.length === 1) {
        const reason = reasons.map(each => each.replace(`${names[0]}: `, '')).join(' ')
        this.#rejections.set(names[0]!, { reason, atMs: context.clock.monotonicMs() })
        return
      }
      await this.#start(names.slice(0, names.length >> 1), topics)
      return this.#start(names.slice(names.length >> 1), topics)
    }
    topics.push(...names)
    context.onEvent({ kind: 'info', message: `Started to mirror ${listNames(names)}.` })
  }
}
