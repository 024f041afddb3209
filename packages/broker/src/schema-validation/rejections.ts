/** The errors of schema ID validation. They reveal nothing about the schemas of other subjects. */
import { errorCodes, recordErrorsMax } from '@trimaran/protocol'
import {
  referencesPerBatchMax,
  referencesPerRequestMax,
  type SchemaQuery,
  type SchemaReference,
} from '@trimaran/protocol/schema-references'
import type { Rejection } from '../produce/produce-job.ts'

export type Subject = Omit<SchemaQuery, 'id'>

function describe({ part, id }: SchemaReference, { subject, addsRecordName }: Subject): string {
  const name = addsRecordName ? `${subject}<record name>` : subject
  return id === null
    ? `The ${part} has no schema ID, which this topic requires. Serialize it with a schema registry serializer, and a schema of subject ${name}.`
    : `The ${part} has schema ID ${id}, which is not registered under subject ${name}. Register the schema there, or check the producer's registry URL and subject name strategy.`
}

/** Lists the first invalid records, each once. `references` must not be empty. */
export function invalidRecords(
  references: readonly SchemaReference[],
  subjectOf: (reference: SchemaReference) => Subject,
): Rejection {
  const messages = new Map<number, string>()
  // References are in the order of their first records, and a record has at most two.
  for (const reference of references.slice(0, 2 * recordErrorsMax)) {
    const message = describe(reference, subjectOf(reference))
    for (const batchIndex of reference.batchIndexes) messages.getOrInsert(batchIndex, message)
  }
  const recordErrors = [...messages]
    .sort(([a], [b]) => a - b)
    .slice(0, recordErrorsMax)
    .map(([batchIndex, batchIndexErrorMessage]) => ({ batchIndex, batchIndexErrorMessage }))
  const first = recordErrors[0]!
  const errorMessage = `${first.batchIndexErrorMessage} (record ${first.batchIndex})`
  return { errorCode: errorCodes.INVALID_RECORD, errorMessage, recordErrors }
}

export const tooManyReferences = {
  batch: {
    errorCode: errorCodes.INVALID_RECORD,
    errorMessage: `The batch has more than ${referencesPerBatchMax} distinct schema IDs. Plain binary numbers can look like IDs, so check that the producer uses a schema registry serializer. If it does, send smaller batches.`,
  },
  request: {
    errorCode: errorCodes.MESSAGE_TOO_LARGE,
    errorMessage: `The batches of the request have more than ${referencesPerRequestMax} schema IDs in total. Send smaller requests.`,
  },
} satisfies Record<string, Rejection>

/** Every client retries NOT_ENOUGH_REPLICAS, and knows that the batch was not appended. */
export const retriable = (errorMessage: string): Rejection => ({
  errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
  errorMessage,
})

export const outOfOrder = retriable(
  'An earlier batch for this partition failed because the schema registry was unavailable. Retry that batch first.',
)
