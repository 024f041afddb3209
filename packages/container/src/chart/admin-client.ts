/** Connects the Helm hooks to a cluster that may be starting or in a rolling restart. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ResponseError } from '@trimaran/admin/client'
import {
  ClientError,
  ConnectionError,
  RetriableError,
  withClient,
  type ClusterClient,
} from '@trimaran/client'
import { isSecurityError } from '@trimaran/client/errors'
import {
  forJava,
  forTrimaranClient,
  formatJavaProperties,
  type Login,
} from '@trimaran/local-cluster/secure/credentials'
import { usesTls } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { errorInfo } from '@trimaran/protocol'
import { formatErrorMessage, printLine } from '@trimaran/terminal/output'
import type { RunCommand } from '../image/command-line.ts'
import type { ReleaseValues } from './release-state.ts'

/**
 * How long a hook waits for the cluster to become available. Provisioning volumes and pulling
 * images can be slow. Helm's own timeout usually expires first.
 */
const availabilityTimeoutMs = 15 * 60_000
/**
 * How long authentication failures are retried. A new password reaches every broker well within
 * this time.
 */
const authenticationTimeoutMs = 20_000
const backoffMs = 500

export function withAdminClient<T>(
  { bootstrapServer }: ReleaseValues,
  credentials: Login,
  work: (client: ClusterClient) => Promise<T>,
): Promise<T> {
  // Without a custom CA, verify the certificate against the public CAs.
  const security = {
    ...(usesTls(credentials.protocol) && { tls: { context: {} } }),
    ...forTrimaranClient(credentials),
  }
  return withClient({ bootstrapServer, security }, work)
}

const isTransient = (error: unknown): boolean =>
  error instanceof ConnectionError ||
  (error instanceof RetriableError && error.retriable) ||
  (error instanceof ClientError && error.problem.kind === 'unreachable') ||
  (error instanceof ResponseError && errorInfo(error.status.errorCode).retriable)

/** Retries while the cluster is unavailable, printing each new reason for the wait. */
export async function withRetries<T>(attempt: () => Promise<T>): Promise<T> {
  const startedMs = performance.now()
  let rejectedSinceMs = Infinity
  for (let lastMessage = ''; ; await sleep(backoffMs)) {
    try {
      return await attempt()
    } catch (error) {
      const nowMs = performance.now()
      if (isSecurityError(error)) rejectedSinceMs = Math.min(rejectedSinceMs, nowMs)
      else if (!isTransient(error)) throw error
      if (
        nowMs >
        Math.min(startedMs + availabilityTimeoutMs, rejectedSinceMs + authenticationTimeoutMs)
      )
        throw error
      if (lastMessage !== formatErrorMessage(error))
        printLine(`Waiting: ${formatErrorMessage(error)}`)
      lastMessage = formatErrorMessage(error)
    }
  }
}

/** Returns whether the cluster accepts these credentials. */
export const areCredentialsAccepted = (
  release: ReleaseValues,
  credentials: Login,
): Promise<boolean> =>
  withAdminClient(release, credentials, client => client.metadata([])).then(
    () => true,
    (error: unknown) => (isSecurityError(error) ? false : Promise.reject(error as Error)),
  )

/**
 * Returns the credentials that the cluster accepts: the configured ones, or those with the previous
 * password.
 */
export const findValidCredentials = (
  release: ReleaseValues,
  configured: Login,
  lastAcceptedPassword: string | undefined,
): Promise<Login> =>
  withRetries(async () => {
    if (
      lastAcceptedPassword !== undefined &&
      configured.password !== undefined &&
      lastAcceptedPassword !== configured.password
    ) {
      const previous = { ...configured, password: lastAcceptedPassword }
      if (await areCredentialsAccepted(release, previous)) return previous
    }
    await withAdminClient(release, configured, client => client.metadata([]))
    return configured
  })

/** Runs `trimaran cluster remove`, and throws `failureMessage` unless it succeeds. */
export async function clusterRemove(
  run: RunCommand,
  { bootstrapServer }: ReleaseValues,
  credentials: Login,
  args: readonly (string | number)[],
  failureMessage: string,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-hook-'))
  const file = join(directory, 'client.properties')
  writeFileSync(file, formatJavaProperties(forJava(credentials)))
  const command = ['cluster', 'remove', ...args.map(String), '-b', bootstrapServer]
  const code = await run([...command, '--command-config', file])
  rmSync(directory, { recursive: true })
  if (code !== 0) throw new CliError(failureMessage)
}
