import type { TLSSocket } from 'node:tls'

export const noBytes = Buffer.alloc(0)

/**
 * The handshake bytes that each side signs to prove its password. They differ between the sides, so
 * an attacker cannot send a node's own proof back to it.
 */
export interface Transcript {
  readonly initiator: Buffer
  readonly acceptor: Buffer
  /** Followed by the reason, this replaces `acceptor` in a result with an `identityError`. */
  readonly rejection: Buffer
}

/** The labels are part of the protocol, and must not change. */
export function buildTranscript(offer: Buffer, choice: Buffer, tls: TLSSocket | null): Transcript {
  const binding = tls?.exportKeyingMaterial(32, 'EXPERIMENTAL trimaran link', noBytes) ?? noBytes
  const signedBy = (label: string): Buffer =>
    Buffer.concat([Buffer.from(`${label}\0`), offer, choice, binding])
  return {
    initiator: signedBy('dialling'),
    acceptor: signedBy('accepting'),
    rejection: signedBy('rejecting'),
  }
}
