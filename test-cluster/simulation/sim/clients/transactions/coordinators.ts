import type { NodeId } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { type KafkaClient, NoResponse } from '../kafka-client.ts'

export interface ErrorResponse {
  readonly errorCode: number
}

/** Sends one request. It can be retried, or replayed on another client's connection. */
export type Request<T extends ErrorResponse = ErrorResponse> = (
  client: KafkaClient,
  nodeId: NodeId,
) => Promise<T>

/** Returns null if there was no response. */
export const responseOrNull = <T>(response: Promise<T>): Promise<T | null> =>
  response.catch((error: unknown) => {
    if (error instanceof NoResponse) return null
    throw error
  })

/** Returns the first meaningful error among a response's partitions. */
export const firstError = (codes: readonly number[]): ErrorResponse => ({
  errorCode:
    codes.find(code => code !== errorCodes.NONE && code !== errorCodes.OPERATION_NOT_ATTEMPTED) ??
    errorCodes.NONE,
})

/** True if the request had no effect and should be retried on the same node. */
export const isBusy = ({ errorCode }: ErrorResponse): boolean =>
  errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ||
  errorCode === errorCodes.CONCURRENT_TRANSACTIONS

const isElsewhere = ({ errorCode }: ErrorResponse): boolean =>
  errorCode === errorCodes.NOT_COORDINATOR || errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE

const keyTypes = { group: 0, transaction: 1 }

/** Locates and calls the coordinator of one group or transactional ID. */
export class Coordinator {
  readonly key: string
  readonly #client: KafkaClient
  readonly #keyType: number
  #nodeId: NodeId | null = null

  constructor(client: KafkaClient, kind: keyof typeof keyTypes, key: string) {
    this.#client = client
    this.#keyType = keyTypes[kind]
    this.key = key
  }

  /** Retries until the response is final, so a permanently blocked coordinator fails the seed. */
  async request<T extends ErrorResponse>(request: Request<T>): Promise<T> {
    const client = this.#client
    for (;;) {
      // Occasionally rediscover the coordinator, which may lead back to a deposed one.
      if (this.#nodeId === null || client.random.chance(1, 12)) this.#nodeId = await this.#find()
      const result =
        this.#nodeId === null ? null : await responseOrNull(request(client, this.#nodeId))
      if (result === null || isElsewhere(result)) this.#nodeId = null
      else if (!isBusy(result)) return result
      await client.sleep(client.random.between(20, 200))
    }
  }

  async #find(): Promise<NodeId | null> {
    const client = this.#client
    const body = { key: this.key, keyType: this.#keyType, coordinatorKeys: [this.key] }
    const version = client.random.between(1, 6)
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.findCoordinator, body, { version }),
    )
    const result = response?.coordinators[0] ?? response
    return result?.errorCode === errorCodes.NONE ? result.nodeId : null
  }
}
