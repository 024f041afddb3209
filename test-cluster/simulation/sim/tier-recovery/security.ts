/** Changes users and ACLs. Each password has a unique salt, which identifies it in the metadata. */
import type { InitialSecurity } from '@trimaran/metadata'
import { aclOperations, apis, errorCodes } from '@trimaran/protocol'
import { idleAcl, toAclCreation, toAclFilter } from '../access/admin-calls.ts'
import type { TierCluster } from './cluster.ts'

const initialUsers = ['alice', 'bob']
const key = new Uint8Array(32)
const [mechanism, iterations] = [1, 4096]

const aclOf = (user: string) => ({ ...idleAcl(aclOperations.read), principal: `User:${user}` })

/** Every cluster starts with these, as if it had the configuration file of the original. */
export const initialSecurity: InitialSecurity = {
  acls: initialUsers.map(aclOf),
  credentials: initialUsers.map(user => ({
    name: user,
    mechanism,
    iterations,
    salt: Buffer.from('initial'),
    storedKey: key,
    serverKey: key,
  })),
}

export function listGrants({ image }: TierCluster): Set<string> {
  const grants = new Set(Array.from(image.acls.values(), acl => `ACL of ${acl.principal}`))
  for (const [user, credentials] of image.scramCredentials)
    for (const { salt } of credentials.values())
      grants.add(`password "${Buffer.from(salt).toString()}" of ${user}`)
  return grants
}

/** Adds a user, and revokes the password, account or ACL of another. */
export async function changeAccess(cluster: TierCluster): Promise<void> {
  const { env, random, ledger } = cluster
  const before = listGrants(cluster)
  const name = random.pick([...cluster.image.scramCredentials.keys()])
  const added = `user-${env.nextId()}`
  const password = { mechanism, iterations, salt: Buffer.from(added), saltedPassword: key }
  const revoked = random.pick(['password', 'account', 'ACL'])
  cluster.note(`add ${added}, and revoke the ${revoked} of ${name}`)
  await cluster.request('any', apis.alterUserScramCredentials, {
    deletions: revoked === 'account' ? [{ name, mechanism }] : [],
    upsertions: [added, ...(revoked === 'password' ? [name] : [])].map(each => ({
      ...password,
      name: each,
    })),
  })
  if (revoked !== 'password')
    await cluster.request('any', apis.deleteAcls, { filters: [toAclFilter(aclOf(name))] })
  await cluster.retry('a new ACL', async () => {
    const request = { creations: [toAclCreation(aclOf(added))] }
    return (await cluster.request('any', apis.createAcls, request))?.results[0]
  })
  ledger.granted = listGrants(cluster)
  for (const grant of before) {
    if (ledger.granted.has(grant)) continue
    ledger.revoked.add(grant)
    env.count('revocations')
  }
}

/**
 * Deletes an ACL. Once that is acknowledged without a warning, no restore may revive the ACL, even
 * if the cluster is lost in the same instant (S16).
 */
export async function revokeAcl(cluster: TierCluster): Promise<void> {
  const { principal } = cluster.random.pick([...cluster.image.acls.values()])
  const grant = `ACL of ${principal}`
  const problemCount = cluster.problems.length
  cluster.note(`revoke the ${grant}`)
  cluster.ledger.granted.delete(grant)
  const filters = [toAclFilter({ ...idleAcl(aclOperations.read), principal })]
  const response = await cluster.request('any', apis.deleteAcls, { filters })
  if (response?.filterResults[0]?.errorCode !== errorCodes.NONE) return
  const warnings = cluster.problems.slice(problemCount)
  if (warnings.some(({ phrase }) => phrase.startsWith('access change is not backed up'))) return
  cluster.backedUp.revoked.add(grant)
  cluster.env.count('revocationsBeforeLoss')
}
