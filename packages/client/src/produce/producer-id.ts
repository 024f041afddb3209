import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from '../cluster-client.ts'
import type { ProducerIdAndEpoch } from './coordinator-link.ts'
import { ClientError, ConnectionError } from '../errors.ts'
import { formatKafkaError } from '../outcome.ts'

/** Requests a producer id for an idempotent producer. `topic` is used only in the error message. */
export const newProducerId = (client: ClusterClient, topic: string): Promise<ProducerIdAndEpoch> =>
  client.retry(async () => {
    const { errorCode, producerId, producerEpoch } = await client.request(apis.initProducerId, {
      transactionalId: null,
      transactionTimeoutMs: 60_000,
    })
    if (errorCode === errorCodes.NONE) return { producerId, producerEpoch }
    if (errorCode !== errorCodes.CLUSTER_AUTHORIZATION_FAILED)
      throw new ConnectionError(formatKafkaError(errorCode))
    // InitProducerId requires write permission on at least one topic.
    throw new ClientError(
      formatKafkaError(errorCode, `Not authorized to write to topic ${topic}, or to any other`),
      { kind: 'refused' },
      { errorCode },
    )
  })
