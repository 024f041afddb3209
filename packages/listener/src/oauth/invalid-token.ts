/** The message is logged, so it must not quote the token. */
export class InvalidTokenError extends Error {}
