/**
 * The caller and the nodes must keep their passwords during a restore. Unless there is evidence
 * that the lost cluster did not revoke those, the operator has to confirm them.
 */
import { concatBytes, type Hashing, type Steps } from '@trimaran/common'
import type { ScramCredential } from '@trimaran/metadata'
import { deriveScramKeys, scramAlgorithms, type ScramMechanism } from '@trimaran/protocol'
import { type AccessPlan, hasHadUsers } from './access.ts'

interface Evidence {
  /** See `MetadataBackup`. */
  readonly initialSalts: readonly string[]
  /** The static configuration of the new cluster. */
  readonly properties: ReadonlyMap<string, string>
  readonly hashing: Hashing
}

export function* keptUserBlockers(
  { source, target, keptUsers }: AccessPlan,
  { initialSalts, properties, hashing }: Evidence,
): Steps<string[]> {
  const blockers = new Set<string>()
  for (const user of hasHadUsers(source) ? keptUsers : []) {
    for (const [mechanism, own] of target.scramCredentials.get(user) ?? []) {
      const backedUp = source.scramCredentials.get(user)?.get(mechanism)
      if (backedUp === undefined) {
        blockers.add(blocker(user, `its ${mechanism} credential is not in the backup`))
        continue
      }
      let isUnchanged =
        hashing.equal(own.storedKey, backedUp.storedKey) ||
        initialSalts.includes(Buffer.from(backedUp.salt).toString('base64'))
      for (const password of candidatePasswords(properties, user))
        isUnchanged ||=
          (yield* hasPassword(hashing, mechanism, own, password)) &&
          (yield* hasPassword(hashing, mechanism, backedUp, password))
      if (!isUnchanged) blockers.add(blocker(user, 'the backup may have a different one'))
    }
  }
  return [...blockers]
}

const blocker = (user: string, reason: string): string =>
  `User ${user} must keep this cluster's password during the restore, but ${reason}. If the lost ` +
  `cluster revoked this password, change it with trimaran users set. Then add --keep-user ${user}.`

/** Candidates are verified against both credentials, so a wrong one is harmless. */
function candidatePasswords(properties: Evidence['properties'], user: string): Set<string> {
  const entries = [...properties]
    .filter(([key]) => key === 'initial.scram.credentials' || key.endsWith('sasl.jaas.config'))
    .flatMap(([, text]) => text.split(/SCRAM-[\w-]+=\[/))
    .filter(entry => entry.includes(`name=${user}`) || entry.includes(`name="${user}"`))
  return new Set(
    entries.flatMap(entry => {
      const [, quoted, bare] = /\bpassword=(?:"(.*?)"|([^,\]]*))/s.exec(entry) ?? []
      return quoted ?? bare ?? []
    }),
  )
}

/** Salts are random, so credentials are compared by deriving their keys again (RFC 5802). */
function* hasPassword(
  hashing: Hashing,
  mechanism: ScramMechanism,
  { salt, iterations, storedKey }: ScramCredential,
  password: string,
): Steps<boolean> {
  const [algorithm, key] = [scramAlgorithms[mechanism], Buffer.from(password)]
  let block = hashing.hmac(algorithm, key, concatBytes([salt, Uint8Array.of(0, 0, 0, 1)]))
  let salted = block
  for (let round = 1; round < iterations; round++) {
    block = hashing.hmac(algorithm, key, block)
    salted = salted.map((byte, index) => byte ^ (block[index] as number))
    yield
  }
  return hashing.equal(deriveScramKeys(hashing, mechanism, salted).storedKey, storedKey)
}
