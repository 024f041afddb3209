import { int, nullable, text, type MessageOf } from '@trimaran/common/message-fields'

/** Kafka error code and text of one outcome. 0 is success. */
export const outcome = { errorCode: int(1), errorMessage: nullable(text(2)) }
export type CallOutcome = MessageOf<typeof outcome>
