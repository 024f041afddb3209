import { bool, message, type MessageOf, nullable, text } from '../requests/message-fields.ts'

const fields = {
  principal: text(1),
  clientId: text(2),
  host: text(3),
  /** True for automatic topic creation, where the client only referenced an unknown topic. */
  isImplicit: bool(4),
}

/**
 * The client on whose behalf a broker calls the controller. It is used only for the cluster's event
 * journal.
 */
export type ChangeOrigin = MessageOf<typeof fields>

/** The request field for the client that requested a change. Null for internal operations. */
export const asker = nullable(message(21, fields))
