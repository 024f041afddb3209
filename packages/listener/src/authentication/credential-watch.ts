/**
 * Ends access when the metadata revokes the credential that it was granted for. It works only at
 * authentication and when credentials change, so requests pay nothing for it.
 *
 * | Change | Kafka connections | HTTP logins |
 * |---|---|---|
 * | A SCRAM credential is deleted | Closed | Ended |
 * | A password is changed | Kept, so that rotation causes no outage | Ended |
 * | A delegation token is deleted or expires | Closed | Tokens cannot log in |
 */
import type { Clock } from '@trimaran/common'
import { type Delta, emptyImage, type Image } from '@trimaran/metadata'
import type { StoredCredential } from '@trimaran/protocol/sasl'

/** A token's expiry is by the wall clock, which may jump, so no timer is trusted for longer. */
const expiryCheckMaxMs = 5_000

interface Entry {
  readonly credential: StoredCredential
  readonly closeConnections: Set<() => void>
  /** Identifies the current password, once an HTTP login has asked for it. */
  passwordId: string | null
}

const keyOf = (credential: StoredCredential): string =>
  credential.kind === 'token'
    ? `token ${credential.tokenId}`
    : `${credential.mechanism} ${credential.user}`

export class CredentialWatch {
  readonly #clock: Clock
  /** Only credentials that exist and are in use, so the metadata's limits bound these. */
  readonly #users = new Map<string, Entry>()
  readonly #tokens = new Map<string, Entry>()
  readonly #currentPasswordIds = new Set<string>()
  readonly #passwordListeners = new Set<(passwordId: string) => void>()
  #image: Image = emptyImage
  #lastPasswordId = 0
  #expiryCheck: { readonly atMs: number; cancel(): void } | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Calls `close` when the credential is deleted. Returns a function that stops watching. */
  watchConnection(credential: StoredCredential, close: () => void): () => void {
    const entry = this.#entryOf(credential)
    entry.closeConnections.add(close)
    if (credential.kind === 'token') this.#scheduleExpiryCheck(this.#remainingMs(credential))
    return () => {
      if (entry.closeConnections.delete(close)) this.#dropIfUnused(entry)
    }
  }

  /** Returns an ID that is current until the credential's password is changed or deleted. */
  passwordIdOf(credential: StoredCredential): string {
    const entry = this.#entryOf(credential)
    entry.passwordId ??= String(++this.#lastPasswordId)
    this.#currentPasswordIds.add(entry.passwordId)
    return entry.passwordId
  }

  /** A login without an ID does not depend on the metadata, and is always current. */
  isCurrent({ passwordId }: { readonly passwordId?: string | undefined }): boolean {
    return passwordId === undefined || this.#currentPasswordIds.has(passwordId)
  }

  /** Returns a function that removes the listener. */
  onPasswordRevoked(listener: (passwordId: string) => void): () => void {
    this.#passwordListeners.add(listener)
    return () => this.#passwordListeners.delete(listener)
  }

  onMetadata(delta: Delta, image: Image): void {
    this.#image = image
    if (image.delegationTokens !== delta.base.delegationTokens) this.#checkTokens()
    if (image.scramCredentials === delta.base.scramCredentials) return
    for (const entry of this.#users.values()) {
      const { credential } = entry
      if (credential.kind !== 'scram') continue
      const { user, mechanism } = credential
      const [before, after] = [delta.base, image].map(each =>
        Buffer.from(each.scramCredentials.get(user)?.get(mechanism)?.storedKey ?? []).toString(
          'hex',
        ),
      )
      // In a snapshot, a changed password may belong to a new user of the same name.
      const isDeleted = delta.hasDeletedCredential(user, mechanism) ?? before !== after
      if (isDeleted || before !== after) this.#revokePassword(entry)
      if (isDeleted) this.#closeConnections(entry)
    }
  }

  close(): void {
    this.#expiryCheck?.cancel()
    this.#expiryCheck = null
  }

  #entriesFor({ kind }: StoredCredential): Map<string, Entry> {
    return kind === 'token' ? this.#tokens : this.#users
  }

  #entryOf(credential: StoredCredential): Entry {
    const entries = this.#entriesFor(credential)
    const key = keyOf(credential)
    const entry = entries.get(key) ?? { credential, closeConnections: new Set(), passwordId: null }
    entries.set(key, entry)
    return entry
  }

  #dropIfUnused({ credential, closeConnections, passwordId }: Entry): void {
    if (closeConnections.size === 0 && passwordId === null)
      this.#entriesFor(credential).delete(keyOf(credential))
  }

  #revokePassword(entry: Entry): void {
    const { passwordId } = entry
    if (passwordId === null) return
    entry.passwordId = null
    this.#currentPasswordIds.delete(passwordId)
    this.#dropIfUnused(entry)
    for (const listener of this.#passwordListeners) listener(passwordId)
  }

  #closeConnections(entry: Entry): void {
    const closeConnections = [...entry.closeConnections]
    entry.closeConnections.clear()
    this.#dropIfUnused(entry)
    for (const close of closeConnections) close()
  }

  #remainingMs({ tokenId }: { readonly tokenId: string }): number {
    const token = this.#image.delegationTokens.get(tokenId)
    if (token === undefined) return 0
    return Math.min(token.expiryTimestampMs, token.maxTimestampMs) - this.#clock.wallMs()
  }

  #checkTokens(): void {
    for (const entry of this.#tokens.values()) {
      if (entry.credential.kind !== 'token') continue
      const remainingMs = this.#remainingMs(entry.credential)
      if (remainingMs <= 0) this.#closeConnections(entry)
      else this.#scheduleExpiryCheck(remainingMs)
    }
  }

  #scheduleExpiryCheck(remainingMs: number): void {
    const atMs = this.#clock.monotonicMs() + Math.min(remainingMs, expiryCheckMaxMs)
    if (this.#expiryCheck !== null && this.#expiryCheck.atMs <= atMs) return
    this.#expiryCheck?.cancel()
    const cancel = this.#clock.wakeAt(atMs, () => {
      this.#expiryCheck = null
      this.#checkTokens()
    })
    this.#expiryCheck = { atMs, cancel }
  }
}
