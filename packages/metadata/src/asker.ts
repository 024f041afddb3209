import { bool, message, type MessageOf, nullable, text } from '@trimaran/common/message-fields'

const fields = {
  principal: text(1),
  clientId: text(2),
  host: text(3),
  /** The client has only named a topic that did not exist. */
  isImplicit: bool(4),
}

/** The client for which a broker asks the controller. It goes into the journal, and decides nothing. */
export type Asker = MessageOf<typeof fields>

/** The field is null if the cluster acts by itself, and from brokers of earlier releases. */
export const asker = nullable(message(21, fields))
