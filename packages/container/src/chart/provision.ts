/**
 * The post-install, post-upgrade and post-rollback hook. Pods may still be starting or restarting.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describeUsers, scramIterations, setCredential } from '@trimaran/admin/users'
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
  isAccepted,
  findValidCredentials,
  withRetries,
} from './administrator.ts'
import type { Namespace } from './kubernetes.ts'
import { reconcileMinInsync } from './min-insync.ts'
import { readState, releaseParameters, writeState, type Plan, type State } from './plan.ts'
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

export async function provision(namespace: Namespace, plan: Plan, run: RunCommand): Promise<void> {
  const previousState = await readState(namespace, plan)
  if (previousState === null)
    throw new CliError(`The ConfigMap ${plan.name}-state is missing. Rerun the upgrade.`)
  const managed = managedResources(plan)
  const removed = removedResources(previousState.managed, managed)
  // Record both the old and new resources first, so that the next hook can clean up if this one is
  // interrupted.
  const pendingState = {
    ...previousState,
    ...releaseParameters(plan),
    replicas: previousState.replicas,
  }
  await writeState(namespace, plan, { ...pendingState, managed: mergeManaged(managed, removed) })

  await withRetries(async () => {
    if (usesTls(plan.protocol) && !(await namespace.read('secrets', plan.tlsSecret))?.['tls.crt'])
      throw new RetriableError(`the secret ${plan.tlsSecret} has no tls.crt`, true)
  })
  const secrets = new ReleaseSecrets(namespace, plan)
  const [admin, ...users] = await secrets.ensureCredentials()
  const accepted = await findValidCredentials(plan, admin, await secrets.knownPassword())
  if (accepted !== admin)
    await withRetries(() => withAdminClient(plan, accepted, client => setPassword(client, admin)))
  if (admin.password !== undefined) await secrets.setKnownPassword(admin.password)

  const problems = await withRetries(() =>
    withAdminClient(plan, admin, async client => {
      if (usesSasl(plan.protocol)) {
        await reconcileAccess(client, plan, removed)
        const existing = new Set((await describeUsers(client)).map(({ name }) => name))
        for (const credentials of users) {
          const isSet =
            existing.has(credentials.username ?? '') && (await isAccepted(plan, credentials))
          if (!isSet) await setPassword(client, credentials)
        }
      }
      await waitForBrokers(client, plan)
      const { minInsyncReplicas = 0 } = plan
      return [
        ...(await reconcileTopics(client, plan, removed)),
        ...(minInsyncReplicas > 0 ? await reconcileMinInsync(client, minInsyncReplicas) : []),
      ]
    }),
  )
  await finishScaling(run, plan, previousState, admin)
  await writeState(namespace, plan, {
    ...releaseParameters(plan),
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

async function setPassword(client: ClusterClient, { username = '', password = '' }: Login) {
  const { mechanism } = defaultAuthentication
  await setCredential(client, username, { mechanism, password, iterations: scramIterations.min })
  printLine(`Set the password of ${username}.`)
}

async function waitForBrokers(client: ClusterClient, { topics, replicas }: Plan): Promise<void> {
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
  plan: Plan,
  previousState: State,
  admin: Login,
): Promise<void> {
  const { replicas } = plan
  const first = previousState.drainedFrom ?? replicas
  if (first < replicas) {
    const remainingIds = Array.from({ length: replicas - first }, (_, index) => first + index)
    const failure = 'The interrupted scale-down could not be rolled back. Rerun the upgrade.'
    await clusterRemove(run, plan, admin, [...remainingIds, '--cancel'], failure)
  }
  if (previousState.replicas <= replicas) return
  await clusterRemove(
    run,
    plan,
    admin,
    ['--above', replicas - 1, '--wait', stopTimeoutSeconds],
    `Brokers ${replicas} and above are still registered. Rerun the upgrade after their pods have terminated.`,
  )
}
