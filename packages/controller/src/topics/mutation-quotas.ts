import { type Clock, TokenBucket, TokenBuckets, type Steps } from '@trimaran/common'
import {
  type MutationQuotaClient,
  type CallOutcome,
  effectiveQuota,
  Settings,
} from '@trimaran/metadata'
import { type Cluster, type Decision, failure, success } from '../cluster.ts'

/**
 * Charges the quota for the partitions that a request creates or deletes in one topic, or rejects
 * the topic.
 */
export type ChargeMutationQuota = (partitionCount: number) => CallOutcome

/**
 * Enforces `controller_mutation_rate` (KIP-599) on the active controller, so the rate is
 * cluster-wide. As in Kafka, a client may burst across all quota windows, and a topic of any size
 * is accepted unless the client is already over its quota.
 */
export class MutationQuotas {
  readonly #clock: Clock
  readonly #buckets = new TokenBuckets()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs `decide` under the client's quota and adds the throttle time to the response. */
  *decide<
    Q extends { readonly client: MutationQuotaClient | null; readonly validateOnly?: boolean },
    R,
  >(
    cluster: Cluster,
    request: Q,
    decide: (cluster: Cluster, request: Q, chargeQuota?: ChargeMutationQuota) => Steps<Decision<R>>,
  ): Steps<Decision<R & { readonly throttleTimeMs: number }>> {
    const { client, validateOnly = false } = request
    const nowMs = this.#clock.monotonicMs()
    const bucket = client && !validateOnly ? this.#getTokenBucket(cluster, client, nowMs) : null
    let throttleTimeMs = 0
    const chargeQuota: ChargeMutationQuota = partitionCount => {
      if (bucket === null) return success
      const isRejected = client?.isStrict === true && bucket.waitMs(nowMs) > 0
      if (!isRejected) bucket.take(partitionCount, nowMs)
      if (isRejected || client?.isStrict === false)
        throttleTimeMs = Math.min(bucket.waitMs(nowMs), Number.MAX_SAFE_INTEGER)
      return isRejected
        ? failure('THROTTLING_QUOTA_EXCEEDED', 'The throttling quota has been exceeded.')
        : success
    }
    const decision = yield* decide(cluster, request, chargeQuota)
    return { ...decision, response: { ...decision.response, throttleTimeMs } }
  }

  #getTokenBucket(
    { image, config }: Cluster,
    client: MutationQuotaClient,
    nowMs: number,
  ): TokenBucket | null {
    const quota = effectiveQuota(image, 'controller_mutation_rate', client)
    if (quota === null) return null
    const settings = new Settings(config.staticBrokerConfig)
    const burst =
      quota.value *
      settings.number('controller.quota.window.num') *
      settings.number('controller.quota.window.size.seconds')
    const createBucket = (): TokenBucket => new TokenBucket(quota.value, burst, nowMs)
    const bucket = this.#buckets.get(quota.bucketKey, quota.entityKey, nowMs, createBucket)
    bucket.setRate(quota.value, burst, nowMs)
    return bucket
  }
}
