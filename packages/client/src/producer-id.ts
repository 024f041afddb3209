import { apis, errorCodes } from '@trimaran/protocol'
import type { ClusterClient } from './cluster-client.ts'
import type { Identity } from './coordinator-link.ts'
import { withDetails } from './error-details.ts'
import { ClientError, ConnectionError } from './errors.ts'
import { outcomeText } from './outcome.ts'

/** Asks for the id of an idempotent producer that is going to write to the topic. */
export const newProducerId = (client: ClusterClient, topic: string): Promise<Identity> =>
  client.retry(async () => {
    const { errorCode, producerId, producerEpoch } = await client.request(apis.initProducerId, {
      transactionalId: null,
      transactionTimeoutMs: 60_000,
    })
    if (errorCode === errorCodes.NONE) return { producerId, producerEpoch }
    if (errorCode !== errorCodes.CLUSTER_AUTHORIZATION_FAILED)
      throw new ConnectionError(outcomeText(errorCode))
    // A broker gives an id to a user that may write to any topic.
    throw withDetails(
      new ClientError(
        outcomeText(errorCode, `Not authorized to write to topic ${topic}, or to any other`),
      ),
      { errorCode },
    )
  })
