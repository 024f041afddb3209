/** Starts mirrors for the topics that are created on the source while `run` is running. */
import type { MirrorContext } from '../context.ts'
import { planMirror, type PlanOptions } from '../plan/plan.ts'
import { prepareTarget } from '../plan/prepare.ts'
import { selectTopics } from '../plan/selection.ts'
import { listNames, Rejection } from '../rejection.ts'
import { listTopics } from '../requests.ts'
import { recordSchemaCopy } from '../schemas.ts'
import { describeMirrors } from '../target-state.ts'

/** A plan fetches from every partition, and a rejection lasts until somebody acts. */
const rejectionRetryMs = 60_000

export class NewTopics {
  readonly #context: MirrorContext
  readonly #options: PlanOptions
  readonly #rejections = new Map<string, { readonly message: string; readonly atMs: number }>()

  constructor(context: MirrorContext, options: PlanOptions) {
    this.#context = context
    this.#options = options
  }

  /** Adds the started topics to `topics`, and returns why others were rejected. */
  async follow(sourceClusterId: string, topics: string[]): Promise<string[]> {
    const { source, target, clock } = this.#context
    const { clusterId, topics: available } = await listTopics(source)
    // The copier reports this.
    if (clusterId !== sourceClusterId) return []
    const { topics: patterns, exclude } = this.#options
    const selection = { topics: patterns.length === 0 ? ['*'] : patterns, exclude }
    const known = new Set(topics)
    const { names } = selectTopics(
      [...available.values()],
      await describeMirrors(target),
      selection,
    )
    const added = new Set(names.filter(name => !known.has(name)))
    for (const [name, { atMs }] of this.#rejections)
      if (!added.has(name) || clock.monotonicMs() - atMs >= rejectionRetryMs)
        this.#rejections.delete(name)
    const due = [...added].filter(name => !this.#rejections.has(name))
    if (due.length > 0) await this.#start(due, topics)
    return Array.from(this.#rejections.values(), each => each.message)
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
      if (!(error instanceof Rejection)) throw error
      if (names.length === 1) {
        const message = error.reasons.join(' ')
        this.#rejections.set(names[0]!, { message, atMs: context.clock.monotonicMs() })
        return
      }
      await this.#start(names.slice(0, names.length >> 1), topics)
      return this.#start(names.slice(names.length >> 1), topics)
    }
    topics.push(...names)
    context.onEvent({ kind: 'info', message: `Started to mirror ${listNames(names)}.` })
  }
}
