import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import type { ClusterClient } from '../cluster-client.ts'
import { ClientError, RetriableError } from '../errors.ts'
import { formatKafkaError } from '../outcome.ts'
import type { KafkaConnection } from '../network/connection.ts'

export interface ProducerIdAndEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

export const noProducerId: ProducerIdAndEpoch = { producerId: -1, producerEpoch: -1 }

/**
 * Sends requests to the coordinator of one transactional id. The coordinator is cached until a
 * request fails.
 */
export class TransactionCoordinatorClient {
  readonly #client: ClusterClient
  readonly #transactionalId: string
  #nodeId: number | null = null

  constructor(client: ClusterClient, transactionalId: string) {
    this.#client = client
    this.#transactionalId = transactionalId
  }

  /**
   * Retries a request until it succeeds or the client's retry timeout expires.
   * @throws ClientError on a non-retriable error
   */
  request<Result extends { readonly errorCode: number }>(
    request: (coordinator: KafkaConnection, nodeId: number) => Promise<Result>,
  ): Promise<Result> {
    const client = this.#client
    return client.retry(async () => {
      this.#nodeId ??= await client.findCoordinator('transaction', this.#transactionalId)
      const nodeId = this.#nodeId
      try {
        const response = await request(await client.broker(nodeId), nodeId)
        if (response.errorCode !== errorCodes.NONE) throw this.#toError(response.errorCode)
        return response
      } catch (error) {
        // Mark the broker as suspect, so that the next FindCoordinator goes to another one, because
        // a coordinator in a network partition would keep returning itself.
        client.doubt(nodeId)
        this.#nodeId = null
        throw error
      }
    })
  }

  /**
   * Bumps the producer epoch, which fences the previous producer and aborts its open transaction.
   */
  async bumpEpoch(
    transactionTimeoutMs: number,
    previous = noProducerId,
  ): Promise<ProducerIdAndEpoch> {
    const request = { transactionalId: this.#transactionalId, transactionTimeoutMs, ...previous }
    const { producerId, producerEpoch } = await this.request(coordinator =>
      coordinator.request(apis.initProducerId, request),
    )
    return { producerId, producerEpoch }
  }

  #toError(errorCode: number): Error {
    const text = `Transactional id "${this.#transactionalId}": ${formatKafkaError(errorCode)}`
    return errorInfo(errorCode).retriable ? new RetriableError(text, true) : new ClientError(text)
  }
}
