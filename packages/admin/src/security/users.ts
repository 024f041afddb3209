/** Manages users' SCRAM credentials. */
import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { type ClusterClient, ConnectionError } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import {
  apis,
  errorCodes,
  type ScramMechanism,
  scramMechanismOf,
  scramMechanisms,
} from '@trimaran/protocol'
import { requireSuccess } from '../client.ts'
import { brokerResource, describeConfigs } from '../configs.ts'

/** The iteration counts that brokers accept. */
export const scramIterations = { min: 4096, max: 16_384 } as const
const saltBytes = 24

export interface ScramUser {
  readonly name: string
  readonly credentials: readonly { readonly mechanism: string; readonly iterations: number }[]
}

export interface NewCredential {
  readonly mechanism: ScramMechanism
  readonly password: string
  readonly iterations: number
}

/** Returns the named users that exist, or all users if `names` is empty. */
export async function describeUsers(
  client: ClusterClient,
  names: readonly string[] = [],
): Promise<ScramUser[]> {
  const users = names.length === 0 ? null : names.map(name => ({ name }))
  const response = await client.request(apis.describeUserScramCredentials, { users })
  requireSuccess(response)
  const found = response.results.filter(each => each.errorCode !== errorCodes.RESOURCE_NOT_FOUND)
  for (const each of found) requireSuccess(each)
  return found
    .map(({ user, credentialInfos }) => ({
      name: user,
      credentials: credentialInfos
        .toSorted((a, b) => a.mechanism - b.mechanism)
        .map(({ mechanism, iterations }) => ({
          mechanism: scramMechanismOf(mechanism) ?? 'UNKNOWN',
          iterations,
        })),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
}

/**
 * Sets one credential, because brokers accept only one change per user and request. The password is
 * hashed locally and never sent.
 */
export async function setCredential(
  client: ClusterClient,
  name: string,
  { mechanism, password, iterations }: NewCredential,
): Promise<void> {
  checkCredential({ mechanism, password, iterations })
  const [digest, sizeBytes] = mechanism === 'SCRAM-SHA-256' ? ['sha256', 32] : ['sha512', 64]
  const salt = randomBytes(saltBytes)
  const saltedPassword = await promisify(pbkdf2)(password, salt, iterations, sizeBytes, digest)
  const { results } = await client.request(apis.alterUserScramCredentials, {
    deletions: [],
    upsertions: [{ name, mechanism: scramMechanisms[mechanism], iterations, salt, saltedPassword }],
  })
  for (const result of results) requireSuccess(result)
}

/**
 * Returns those of the mechanisms that no listener of one broker enables, with a warning. Returns
 * null if all are enabled, or if that broker's configs cannot be read.
 */
export async function findDisabledMechanisms(
  client: ClusterClient,
  mechanisms: readonly ScramMechanism[],
): Promise<{ readonly mechanisms: ScramMechanism[]; readonly warning: string } | null> {
  // The first broker in the metadata may have just failed.
  const { host, port } = await client.quickestBroker()
  const { brokers } = await client.metadata([])
  const nodeId = (brokers.find(each => each.host === host && each.port === port) ?? brokers[0])
    ?.nodeId
  if (nodeId === undefined) return null
  const resources = [brokerResource(String(nodeId))]
  const describe = async () => describeConfigs(await client.broker(nodeId), resources)
  // A broker that fails now must not prevent the change, for which this is only advice.
  const [result] = await describe().catch((error: unknown) => {
    if (error instanceof ConnectionError) return []
    throw error
  })
  if (result?.errorCode !== errorCodes.NONE) return null
  const lists = result.configs.filter(({ name }) => name.endsWith('sasl.enabled.mechanisms'))
  if (lists.length === 0 || lists.some(({ isSensitive }) => isSensitive)) return null
  const enabled = lists.flatMap(({ value }) => value?.toUpperCase().split(/[\s,]+/) ?? [])
  const disabled = mechanisms.filter(mechanism => !enabled.includes(mechanism))
  if (disabled.length === 0) return null
  return {
    mechanisms: disabled,
    warning: `No listener of node ${nodeId} enables ${disabled.join(' or ')} (sasl.enabled.mechanisms), so clients cannot authenticate with ${disabled.length === 1 ? 'it' : 'them'}.`,
  }
}

export function checkCredential({ mechanism, password, iterations }: NewCredential): void {
  if (password === '') throw new UsageError('The password is empty.')
  const { min, max } = scramIterations
  if (iterations < min || iterations > max)
    throw new UsageError(`${mechanism} requires ${min} to ${max} iterations, not ${iterations}.`)
}

export async function deleteCredential(
  client: ClusterClient,
  name: string,
  mechanism: ScramMechanism,
): Promise<void> {
  const { results } = await client.request(apis.alterUserScramCredentials, {
    deletions: [{ name, mechanism: scramMechanisms[mechanism] }],
    upsertions: [],
  })
  for (const result of results) requireSuccess(result)
}

/**
 * Deletes the credentials of a user. The client's own mechanism comes last, because a user that
 * deletes itself loses its connections with that credential.
 */
export async function deleteUser(
  client: ClusterClient,
  name: string,
  mechanisms: readonly ScramMechanism[],
): Promise<void> {
  const isOwn = (mechanism: string): number =>
    Number(mechanism === client.security?.sasl?.mechanism)
  for (const mechanism of mechanisms.toSorted((a, b) => isOwn(a) - isOwn(b)))
    await deleteCredential(client, name, mechanism)
}

export const isScramMechanism = (name: string): name is ScramMechanism =>
  Object.hasOwn(scramMechanisms, name)
