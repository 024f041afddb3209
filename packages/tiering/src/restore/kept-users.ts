/**
 * The caller and the nodes must keep their passwords during a restore. Unless there is evidence
 * that the lost cluster did not revoke those, the operator has to confirm them.
 */
import type { Hashing } from '@trimaran/common'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import type { ScramCredential } from '@trimaran/metadata'
import { deriveScramKeys, scramAlgorithms, type ScramMechanism } from '@trimaran/protocol'
import { printableShellQuote } from '@trimaran/common/printable'
import { type AccessPlan, hasHadUsers } from './access.ts'

interface Evidence {
  /** See `MetadataBackup`. */
  readonly initialSalts: readonly string[]
  /** The static configuration of the new cluster. */
  readonly credentials: ConfiguredCredentials | undefined
  readonly hashing: Hashing
}

export async function keptUserBlockers(
  { source, target, keptUsers }: AccessPlan,
  evidence: Evidence,
): Promise<string[]> {
  const blockers = new Set<string>()
  for (const user of hasHadUsers(source) ? keptUsers : []) {
    for (const [mechanism, own] of target.scramCredentials.get(user) ?? []) {
      const backedUp = source.scramCredentials.get(user)?.get(mechanism)
      if (backedUp === undefined) {
        blockers.add(blocker(user, `its ${mechanism} credential is not in the backup`))
        continue
      }
      const isUnchanged =
        evidence.hashing.equal(own.storedKey, backedUp.storedKey) ||
        evidence.initialSalts.includes(Buffer.from(backedUp.salt).toString('base64')) ||
        (await sharePassword(evidence, user, mechanism, [own, backedUp]))
      if (!isUnchanged) blockers.add(blocker(user, 'the backup may have a different one'))
    }
  }
  return [...blockers]
}

const blocker = (user: string, reason: string): string =>
  `User ${user} must keep this cluster's password during the restore, but ${reason}. If the lost ` +
  `cluster revoked this password, change it with trimaran users set. Then add --keep-user ${printableShellQuote(user)}.`

/** True if one of the user's configured passwords matches both credentials. */
async function sharePassword(
  { credentials, hashing }: Evidence,
  user: string,
  mechanism: ScramMechanism,
  [own, backedUp]: readonly [ScramCredential, ScramCredential],
): Promise<boolean> {
  if (credentials === undefined) return false
  // Salts are random, so credentials are compared by deriving their keys again (RFC 5802).
  const matches = async (password: string, { salt, iterations, storedKey }: ScramCredential) => {
    const algorithm = scramAlgorithms[mechanism]
    const salted = await credentials.saltPassword(algorithm, password, salt, iterations)
    return hashing.equal(deriveScramKeys(hashing, mechanism, salted).storedKey, storedKey)
  }
  for (const password of new Set(credentials.passwordsOf(user)))
    if ((await matches(password, own)) && (await matches(password, backedUp))) return true
  return false
}
