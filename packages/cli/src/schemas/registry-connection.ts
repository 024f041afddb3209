/** Connects commands to a schema registry, and translates its failures to exit codes. */
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { printWarning } from '@trimaran/terminal/output'
import type { ExplicitOptions } from '../program/define-command.ts'
import type { RegistryOptions } from '../program/options.ts'
import { selectCluster } from '../program/cluster-selection.ts'
import { registrySecurity } from './registry-security.ts'
import { selectRegistry } from './registry-selection.ts'

export async function connectToRegistry(explicit: ExplicitOptions): Promise<RegistryClient> {
  const selected = await selectRegistry(explicit)
  return new RegistryClient(httpTransport(selected.urls, await registrySecurity(selected)))
}

/**
 * Runs `work` with a registry client, for the `schemas` commands. Also prints any warning from
 * selecting the cluster, which other commands print while resolving `--bootstrap-server`.
 */
export async function withRegistry(
  options: RegistryOptions,
  work: (registry: RegistryClient) => Promise<void>,
): Promise<void> {
  const { warning } = (await selectCluster(options.registry)).discovered
  if (warning !== undefined) printWarning(warning)
  await work(await connectToRegistry(options.registry)).catch(rethrowAsCliError)
}

export const hasStatus = (error: unknown, status: number): error is RegistryClientError =>
  error instanceof RegistryClientError && error.status === status

export function rethrowAsCliError(error: unknown): never {
  if (!(error instanceof RegistryClientError)) throw error
  const { failure, status, message } = error
  const sentence = `${message.charAt(0).toUpperCase()}${printable(message.slice(1))}.`
  const text = [sentence, adviceFor(error) ?? []].flat().join(' ')
  if (failure === 'unreachable' || (status ?? 0) >= 500)
    throw new CliError(text, exitCodes.unreachable)
  throw new CliError(text, status === 409 ? exitCodes.partialFailure : exitCodes.failed)
}

function adviceFor({ failure, status, errorCode, message }: RegistryClientError): string | null {
  if (status === 401)
    return 'Authentication failed. Set basic.auth.user.info=USER:PASSWORD in a --command-config file.'
  if (status === 404 && (errorCode ?? 404) === 404) return 'Check that the registry URL is correct.'
  if (failure !== 'unreachable') return null
  return /CERT|UNABLE_TO_VERIFY/.test(message)
    ? 'Certificate verification failed. Check the host name and the schema.registry.ssl.* properties, such as schema.registry.ssl.truststore.location.'
    : 'Check that it is running and that --registry is correct. A local cluster needs cluster up --registry.'
}
