/**
 * The post-install, post-upgrade and post-rollback hook. Pods may still be starting or restarting.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describeUsers } from '@trimaran/admin/users'
import { RetriableError, type ClusterClient } from '@trimaran/client'
import type { Login } from '@trimaran/local-cluster/secure/credentials'
import { defaultAuthentication } from '@trimaran/local-cluster/secure/node-settings'
import { usesSasl, usesTls } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import type { RunCommand } from '../image/command-line.ts'
import {
  withAdminClient,
  clusterRemove,
  areCredentialsAccepted,
  findValidCredentials,
  withRetries,
} from './admin-client.ts'
import type { NamespaceClient } from './kubernetes.ts'
import {
  noManagedResources,
  readState,
  releaseParameters,
  writeState,
  type ReleaseValues,
  type HookState,
} from './release-state.ts'
import {
  removedResources,
  managedResources,
  reconcileAccess,
  reconcileTopics,
  mergeManaged,
} from './reconcile.ts'
import { ReleaseSecrets } from './release-secrets.ts'

/**
 * How long to wait for all brokers before creating topics, so that partitions are spread evenly.
 */
const brokersTimeoutMs = 120_000
/** How long to wait for the pods removed by a scale-down to terminate. */
const stopTimeoutSeconds = 120

const credentials = [{ mechanism: defaultAuthentication.mechanism }]

export async function provision(
  namespace: NamespaceClient,
  release: ReleaseValues,
  run: RunCommand,
): Promise<void> {
  const previousState = await readState(namespace, release)
  if (previousState === null)
    throw new CliError(`The ConfigMap ${release.name}-state is missing. Rerun the upgrade.`)
  const managed = managedResources(release)
  const removed = removedResources(previousState.managed, managed)
  // Record both the old and new resources first, so that the next hook can clean up if this one is
  // interrupted.
  const pendingState = {
    ...previousState,
    ...releaseParameters(release),
    replicas: previousState.replicas,
  }
  await writeState(namespace, release, { ...pendingState, managed: mergeManaged(managed, removed) })

  await withRetries(async () => {
    if (
      usesTls(release.protocol) &&
      !(await namespace.read('secrets', release.tlsSecret))?.['tls.crt']
    )
      throw new RetriableError(`the secret ${release.tlsSecret} has no tls.crt`, true)
  })
  const secrets = new ReleaseSecrets(namespace, release)
  const [admin, ...users] = await secrets.ensureCredentials()
  const accepted = await findValidCredentials(release, admin, await secrets.lastAcceptedPassword())
  if (accepted !== admin)
    await withRetries(() =>
      withAdminClient(release, accepted, client => setPassword(client, admin)),
    )
  if (admin.password !== undefined) await secrets.setLastAcceptedPassword(admin.password)

  const problems = await withRetries(() =>
    withAdminClient(release, admin, async client => {
      if (usesSasl(release.protocol))
        await reconcileAccess(
          client,
          release,
          await checkPasswords(client, release, users),
          removed,
        )
      await waitForBrokers(client, release)
      return reconcileTopics(client, release, removed)
    }),
  )
  await finishScaling(run, release, previousState, admin)
  await writeState(namespace, release, {
    ...releaseParameters(release),
    drainedFrom: null,
    managed:
      problems.length === 0
        ? managed
        : { ...managed, configs: [...managed.configs, ...removed.configs] },
  })
  if (problems.length > 0)
    throw new CliError(
      `These Helm values could not be applied (all others were):\n${problems.join('\n')}`,
    )
  printLine('The cluster matches the Helm values.')
}

/** A stored password cannot be read, so this logs in to find out if it is still the right one. */
async function checkPasswords(
  client: ClusterClient,
  release: ReleaseValues,
  logins: readonly Login[],
) {
  const existing = new Set((await describeUsers(client)).map(({ name }) => name))
  const users = []
  for (const login of logins) {
    const { username: name = '', password = '' } = login
    const resetsPassword = existing.has(name) && !(await areCredentialsAccepted(release, login))
    users.push({ name, password, credentials, resetsPassword })
  }
  return users
}

function setPassword(client: ClusterClient, { username: name = '', password = '' }: Login) {
  const user = { name, password, credentials, resetsPassword: true }
  return reconcileAccess(client, { users: {}, topics: {} }, [user], noManagedResources)
}

async function waitForBrokers(
  client: ClusterClient,
  { topics, replicas }: ReleaseValues,
): Promise<void> {
  const deadlineMs = performance.now() + brokersTimeoutMs
  while (performance.now() < deadlineMs) {
    const found = await client.metadata(Object.keys(topics))
    const isAnyNew = found.topics.some(
      ({ name, partitions }) => partitions.length < (topics[name ?? '']?.partitions ?? 1),
    )
    if (!isAnyNew || found.brokers.length >= replicas) return
    await sleep(500)
  }
}

async function finishScaling(
  run: RunCommand,
  release: ReleaseValues,
  previousState: HookState,
  admin: Login,
): Promise<void> {
  const { replicas } = release
  const first = previousState.drainedFrom ?? replicas
  if (first < replicas) {
    const remainingIds = Array.from({ length: replicas - first }, (_, index) => first + index)
    const failure = 'The interrupted scale-down could not be rolled back. Rerun the upgrade.'
    await clusterRemove(run, release, admin, [...remainingIds, '--cancel'], failure)
  }
  if (previousState.replicas <= replicas) return
  await clusterRemove(
    run,
    release,
    admin,
    ['--above', replicas - 1, '--wait', stopTimeoutSeconds],
    `Brokers ${replicas} and above are still registered. Rerun the upgrade after their pods have terminated.`,
  )
}
