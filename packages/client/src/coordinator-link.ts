import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient } from './cluster-client.ts'
import { ClientError, RetriableError } from './errors.ts'
import { outcomeText } from './outcome.ts'
import type { KafkaConnection } from './connection.ts'

export interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

export const noIdentity: Identity = { producerId: -1, producerEpoch: -1 }

/** Sends requests to the coordinator of one transactional id, and looks for it again only after a failure. */
export class CoordinatorLink {
  readonly #client: ClusterClient
  readonly #transactionalId: string
  #nodeId: number | null = null

  constructor(client: ClusterClient, transactionalId: string) {
    this.#client = client
    this.#transactionalId = transactionalId
  }

  /**
   * Repeats a request until it succeeds or the client's retry time is over.
   * @throws ClientError if the coordinator refuses it for good
   */
  ask<Answer extends { readonly errorCode: number }>(
    request: (coordinator: KafkaConnection, nodeId: number) => Promise<Answer>,
  ): Promise<Answer> {
    const client = this.#client
    return client.retry(async () => {
      this.#nodeId ??= await client.findCoordinator('transaction', this.#transactionalId)
      const nodeId = this.#nodeId
      try {
        const response = await request(await client.broker(nodeId), nodeId)
        if (response.errorCode !== errorCodes.NONE) throw this.#refusal(response.errorCode)
        return response
      } catch (error) {
        // A coordinator that is cut off would go on naming itself.
        client.doubt(nodeId)
        this.#nodeId = null
        throw error
      }
    })
  }

  /** Takes the next epoch of the id. That fences its former producer, and aborts what that one has left open. */
  async nextIdentity(transactionTimeoutMs: number, former = noIdentity): Promise<Identity> {
    const request = { transactionalId: this.#transactionalId, transactionTimeoutMs, ...former }
    const { producerId, producerEpoch } = await this.ask(coordinator =>
      coordinator.request(apis.initProducerId, request),
    )
    return { producerId, producerEpoch }
  }

  #refusal(errorCode: number): Error {
    const text = `Transactional id "${this.#transactionalId}": ${outcomeText(errorCode)}`
    return errorInfo(errorCode).retriable ? new RetriableError(text, true) : new ClientError(text)
  }
}
