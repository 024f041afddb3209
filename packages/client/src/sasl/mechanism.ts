/**
 * The client's side of a SASL mechanism. `send` passes a message to the broker and returns its reply.
 * @throws LoginFailure if a reply shows that the login cannot succeed
 */
export type Mechanism = (send: (message: string) => Promise<string>) => Promise<void>

/** The message is a sentence about the broker's reply. */
export class LoginFailure extends Error {}
