/** The pre-install, pre-upgrade and pre-rollback hook. If it fails, Helm changes nothing. */
import { setTimeout as sleep } from 'node:timers/promises'
import { toDesiredState } from '@trimaran/admin/declarative/desired-state'
import { adminUserName } from '@trimaran/local-cluster/secure/users'
import { usesSasl } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { CliError } from '@trimaran/common/tool'
import { printWarning } from '@trimaran/terminal/output'
import type { RunCommand } from '../image/command-line.ts'
import { clusterRemove, findValidCredentials } from './admin-client.ts'
import type { ListedObject, NamespaceClient } from './kubernetes.ts'
import {
  noManagedResources,
  readState,
  releaseParameters,
  writeState,
  type ReleaseValues,
  type HookState,
} from './release-state.ts'
import { unreadyDuringRollout, findUpgradeError, trafficPolicyError } from './upgrade-checks.ts'
import { ReleaseSecrets } from './release-secrets.ts'

/** How long to wait for a recently replaced pod to become ready. */
const readyTimeoutMs = 30_000

export async function prepare(
  namespace: NamespaceClient,
  release: ReleaseValues,
  run: RunCommand,
  timeoutMs = readyTimeoutMs,
): Promise<void> {
  // Validate the ACLs before changing anything.
  const { warnings } = toDesiredState({ users: release.users, topics: release.topics })
  for (const { message } of warnings) printWarning(printable(message))
  if (release.needsTrafficPolicy === true) throw new CliError(trafficPolicyError)
  const releaseNamePattern = new RegExp(`^(data-)?${release.name}(-controller)?-\\d+$`)
  const listReleaseObjects = async (
    kind: Parameters<NamespaceClient['list']>[0],
  ): Promise<ListedObject[]> =>
    (await namespace.list(kind)).filter(({ name }) => releaseNamePattern.test(name))
  const hasData = (await listReleaseObjects('persistentvolumeclaims')).length > 0
  const previousState = hasData ? await readState(namespace, release) : null
  const rejection =
    previousState && findUpgradeError(release, previousState, await listReleaseObjects('pods'))
  if (rejection !== null) throw new CliError(rejection)
  if (
    previousState !== null &&
    previousState.podsChecksum !== release.podsChecksum &&
    !release.restartWhileUnready
  )
    await requireSafeRollout(() => listReleaseObjects('pods'), timeoutMs)

  const secrets = new ReleaseSecrets(namespace, release)
  const lastAcceptedPassword = hasData ? await secrets.lastAcceptedPassword() : undefined
  const hadCredentials =
    hasData && usesSasl(release.protocol) && usesSasl((previousState ?? release).protocol)
  if (
    hadCredentials &&
    (lastAcceptedPassword ?? (await secrets.readPassword(adminUserName))) === undefined
  ) {
    throw new CliError(
      `The PVCs data-${release.name}-… contain a cluster whose secrets are missing, and it would reject a new password. Create the secret ${release.name}-user-admin with the previous "password", or delete the PVCs to start a new cluster.`,
    )
  }
  await secrets.ensureNodeSecrets()
  await secrets.ensureCertificate()
  const [admin] = await secrets.ensureCredentials()
  if (lastAcceptedPassword === undefined && admin.password !== undefined)
    await secrets.setLastAcceptedPassword(admin.password)

  const isShrinking = previousState !== null && release.replicas < previousState.replicas
  const isDraining = isShrinking && release.scaleDown === 'drain'
  const drainedFrom = previousState?.drainedFrom ?? null
  const state: HookState = {
    ...releaseParameters(release),
    // The provision hook updates `replicas`, `podsChecksum` and `volumeBytes` after the upgrade has
    // been applied.
    replicas: Math.max(release.replicas, previousState?.replicas ?? 0),
    podsChecksum: (previousState ?? release).podsChecksum,
    volumeBytes: (previousState ?? release).volumeBytes,
    managed: previousState?.managed ?? noManagedResources,
    drainedFrom: isDraining ? Math.min(release.replicas, drainedFrom ?? Infinity) : drainedFrom,
  }
  await writeState(namespace, release, state)
  if (!isShrinking) return
  const advice = isDraining
    ? 'Draining failed; rerun the upgrade to continue.'
    : `Drain them first, or set scaleDown=drain: trimaran cluster remove --above ${release.replicas - 1} --drain-only`
  await clusterRemove(
    run,
    release,
    await findValidCredentials(release, admin, lastAcceptedPassword),
    ['--above', release.replicas - 1, isDraining ? '--drain-only' : '--check'],
    `Brokers ${release.replicas} and above still hold partitions and cannot be removed. ${advice}`,
  )
}

async function requireSafeRollout(
  pods: () => Promise<ListedObject[]>,
  timeoutMs: number,
): Promise<void> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await sleep(1000)) {
    const missing = unreadyDuringRollout(await pods()).map(({ name }) => name)
    if (missing.length === 0) return
    if (performance.now() < deadlineMs) continue
    throw new CliError(
      `This upgrade restarts the pods, and would stop a ready pod while these are not ready: ${missing.join(', ')}. Wait for them, or set restartWhileUnready=true if the upgrade is meant to fix them.`,
    )
  }
}
