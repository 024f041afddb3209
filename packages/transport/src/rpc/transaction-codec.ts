/** The protobuf fields of the inter-node calls for transactions. */
import { bool, int, ints, list, message, nullable, text } from '@trimaran/metadata/message-fields'
import type { FieldsOf, MessageOf } from '@trimaran/metadata/message-fields'
import type {
  AddOrVerifyRequest,
  AddOrVerifyResponse,
  WriteMarkersRequest,
  WriteMarkersResponse,
} from '@trimaran/coordinator'

const addRequest: FieldsOf<AddOrVerifyRequest> = {
  transactionalId: text(1),
  producerId: int(2),
  producerEpoch: int(3),
  verifyOnly: bool(4),
  transactionVersion: int(5),
  partitions: list(6, { topic: text(1), partition: int(2) }),
  seenCoordinatorEpoch: int(7),
}

const addResponse: FieldsOf<AddOrVerifyResponse> = { errorCodes: ints(1) }

/**
 * Sent by a partition leader to a transaction coordinator, to add partitions to a transaction or
 * verify that they are in it.
 */
export const addOrVerify = { number: 19, request: addRequest, response: addResponse }

const markersRequest: FieldsOf<WriteMarkersRequest> = {
  brokerId: int(1),
  brokerEpoch: int(2),
  sequence: int(3),
  writes: list(4, {
    id: int(1),
    topicId: text(2),
    partition: int(3),
    leaderEpoch: int(4),
    marker: message(5, {
      producerId: int(1),
      producerEpoch: int(2),
      coordinatorEpoch: int(3),
      isCommit: bool(4),
      transactionVersion: int(5),
    }),
  }),
}

const markersResponse = {
  results: list(1, {
    errorCode: int(1),
    producer: nullable(
      message(2, { producerEpoch: int(1), coordinatorEpoch: int(2), hasOpenTransaction: bool(3) }),
    ),
  }),
}

/** Sent by a transaction coordinator to a partition leader. */
export const writeMarkers = { number: 20, request: markersRequest, response: markersResponse }

/** The codecs use null where the broker omits a property. */
export type WireMarkerResults = MessageOf<typeof markersResponse>

export const markerResultsToWire = ({ results }: WriteMarkersResponse): WireMarkerResults => ({
  results: results.map(({ errorCode, producer = null }) => ({ errorCode, producer })),
})

export const markerResultsFromWire = ({ results }: WireMarkerResults): WriteMarkersResponse => ({
  results: results.map(({ errorCode, producer }) => ({ errorCode, ...(producer && { producer }) })),
})
