/**
 * The client side of a SASL mechanism. `send` sends a message to the broker and returns its
 * response.
 * @throws SaslFailure if authentication fails
 */
export type Mechanism = (send: (message: string) => Promise<string>) => Promise<void>

/** A failed SASL exchange. The message is the reason, which the caller embeds in its own error. */
export class SaslFailure extends Error {}
