/**
 * Authenticates nodes with different SCRAM users against the credentials in the metadata. Proofs
 * and signatures are those of RFC 5802, with the handshake transcript as the AuthMessage. Each node
 * proves its own password: a server signature alone shows only that its sender has the metadata.
 */
import { type Principal, userPrincipal } from '@trimaran/common'
import { type Image, scramIterationsMax, scramIterationsMin } from '@trimaran/metadata'
import {
  scramAlgorithms,
  deriveScramKeys,
  type ScramMechanism,
  type ScramCredential,
} from '@trimaran/protocol'
import { createHashing } from '@trimaran/runtime/hashing'
import { systemRandom } from '@trimaran/runtime/random'
import { sequentialPasswordSalter } from '@trimaran/listener/salt-password'
import { isScramProofValid, scramUserAccount } from '@trimaran/protocol/sasl'
import type { LinkScope } from './grant.ts'
import type { UserCredential } from './jaas-credentials.ts'
import type { ScramChallenge, ScramProof } from './messages.ts'
import { noBytes, type Transcript } from './transcript.ts'

const hashing = createHashing(systemRandom())
const saltPassword = sequentialPasswordSalter()

type SaltAndIterations = Pick<ScramCredential, 'salt' | 'iterations'>

export interface ScramContext {
  readonly transcript: Transcript
  image(): Image
}

export interface ScramResult {
  readonly scopes: readonly LinkScope[]
  /** Whether the metadata now has a credential that the peer's proof was not checked against. */
  isOutdated(): boolean
}

interface LinkScramOptions {
  readonly listener: LinkScope
  readonly mechanism: ScramMechanism
  readonly credential: UserCredential
  /** The listeners (inter-broker, controller) whose traffic a peer with a valid proof may send. */
  readonly scopes: readonly LinkScope[]
  readonly isNode: (principal: Principal) => boolean
}

/** The SCRAM user of this node at one inter-node listener. */
export class LinkScram {
  readonly listener: LinkScope
  readonly user: string
  readonly scopes: readonly LinkScope[]
  readonly #options: LinkScramOptions
  /**
   * Caches the salted password, which is slow to derive. A rejected node reconnects twice a second,
   * and gets the same salt each time.
   */
  #salted: { readonly key: string; readonly password: Promise<Uint8Array> } | null = null

  constructor(options: LinkScramOptions) {
    this.#options = options
    this.listener = options.listener
    this.user = options.credential.user
    this.scopes = options.scopes
  }

  /**
   * Returns the user's salt and iteration count. As on a SASL listener, an unknown user gets
   * plausible fake values, so that the challenge does not reveal which users exist.
   */
  challenge(user: string, clusterId: string, { image }: ScramContext): ScramChallenge {
    const services = { clusterId, hashing, image }
    const { salt, iterations } = scramUserAccount(user, this.#options.mechanism, services)
    return { listener: this.listener, salt, iterations }
  }

  /** Returns the initiator's proof, which is empty if the challenge is out of range. */
  async respond(challenge: SaltAndIterations, { transcript }: ScramContext): Promise<ScramProof> {
    const proof = await this.#proof(challenge, transcript.initiator)
    return { listener: this.listener, user: this.user, proof, signature: noBytes }
  }

  verifyInitiator(presented: ScramProof, context: ScramContext): ScramResult {
    return this.#verify(presented, context.transcript.initiator, context)
  }

  /** Returns the acceptor's proof, with a server signature if the initiator's user was verified. */
  async confirm(verifiedUser: string | null, context: ScramContext): Promise<ScramProof> {
    const signed = context.transcript.acceptor
    const nodeCredential = this.#credentialOf(this.user, context)
    const peer = verifiedUser === null ? undefined : this.#credentialOf(verifiedUser, context)
    return {
      listener: this.listener,
      user: this.user,
      proof: nodeCredential === undefined ? noBytes : await this.#proof(nodeCredential, signed),
      signature: peer === undefined ? noBytes : this.#hmac(peer.serverKey, signed),
    }
  }

  /**
   * Verifies the accepting node. A node with an empty disk has no SCRAM credentials to check the
   * acceptor's proof against. It can verify only the server signature, which grants the controller
   * scope, so that it can fetch the metadata.
   */
  async verifyAcceptor(
    presented: ScramProof,
    challenge: SaltAndIterations,
    context: ScramContext,
  ): Promise<ScramResult> {
    const signed = context.transcript.acceptor
    const result = this.#verify(presented, signed, context)
    const salted = await this.#saltedPassword(challenge)
    if (result.scopes.length > 0 || salted === null) return result
    const { serverKey } = deriveScramKeys(hashing, this.#options.mechanism, salted)
    if (!hashing.equal(presented.signature, this.#hmac(serverKey, signed))) return result
    return { ...result, scopes: this.scopes.filter(scope => scope === 'controller') }
  }

  #verify({ user, proof }: ScramProof, signed: Uint8Array, context: ScramContext): ScramResult {
    const { mechanism, isNode } = this.#options
    const current = (): ScramCredential | undefined =>
      isNode(userPrincipal(user)) ? this.#credentialOf(user, context) : undefined
    const checked = proof.length === 0 ? undefined : current()
    // An unknown user takes the same time. No hash equals the empty key.
    const keys = checked ?? { storedKey: noBytes, serverKey: noBytes }
    const isValid = isScramProofValid(hashing, scramAlgorithms[mechanism], keys, signed, proof)
    return {
      scopes: isValid ? this.scopes : [],
      isOutdated: () => !isValid && !hashing.equal((current() ?? keys).storedKey, keys.storedKey),
    }
  }

  async #proof(saltAndIterations: SaltAndIterations, signed: Uint8Array): Promise<Uint8Array> {
    const salted = await this.#saltedPassword(saltAndIterations)
    if (salted === null) return noBytes
    const { storedKey } = deriveScramKeys(hashing, this.#options.mechanism, salted)
    const clientKey = this.#hmac(salted, Buffer.from('Client Key'))
    return this.#hmac(storedKey, signed).map((byte, index) => byte ^ (clientKey[index] as number))
  }

  async #saltedPassword({ salt, iterations }: SaltAndIterations): Promise<Uint8Array | null> {
    // An unauthenticated peer must not make a proof cheap to guess or slow to compute.
    if (iterations < scramIterationsMin || iterations > scramIterationsMax) return null
    const { mechanism, credential } = this.#options
    const key = `${iterations} ${Buffer.from(salt).toString('hex')}`
    if (this.#salted?.key !== key) {
      const password = saltPassword(
        scramAlgorithms[mechanism],
        credential.password,
        salt,
        iterations,
      )
      this.#salted = { key, password }
    }
    return this.#salted.password
  }

  #credentialOf(user: string, { image }: ScramContext): ScramCredential | undefined {
    return image().scramCredentials.get(user)?.get(this.#options.mechanism)
  }

  #hmac(key: Uint8Array, data: Uint8Array): Uint8Array {
    return hashing.hmac(scramAlgorithms[this.#options.mechanism], key, data)
  }
}
