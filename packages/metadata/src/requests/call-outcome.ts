import { int, nullable, text, type MessageOf } from './message-fields.ts'

/** The Kafka error code and message of one result. Code 0 means success. */
export const outcome = { errorCode: int(1), errorMessage: nullable(text(2)) }
export type CallOutcome = MessageOf<typeof outcome>
