/** The pre-install, pre-upgrade and pre-rollback hook. If it fails, Helm changes nothing. */
import { setTimeout as sleep } from 'node:timers/promises'
import { administrator } from '@trimaran/local-cluster/secure/users'
import { usesSasl } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import type { RunCommand } from '../image/command-line.ts'
import { clusterRemove, findValidCredentials } from './administrator.ts'
import type { ListedObject, Namespace } from './kubernetes.ts'
import {
  nothingManaged,
  readState,
  releaseParameters,
  writeState,
  type Plan,
  type State,
} from './plan.ts'
import { managedResources } from './reconcile.ts'
import { unreadyDuringRollout, findUpgradeError } from './upgrade-checks.ts'
import { ReleaseSecrets } from './release-secrets.ts'

/** How long to wait for a recently replaced pod to become ready. */
const readyTimeoutMs = 30_000

export async function prepare(
  namespace: Namespace,
  plan: Plan,
  run: RunCommand,
  timeoutMs = readyTimeoutMs,
): Promise<void> {
  // Validate the ACLs before changing anything.
  managedResources(plan)
  const releaseNamePattern = new RegExp(`^(data-)?${plan.name}(-controller)?-\\d+$`)
  const listReleaseObjects = async (
    kind: Parameters<Namespace['list']>[0],
  ): Promise<ListedObject[]> =>
    (await namespace.list(kind)).filter(({ name }) => releaseNamePattern.test(name))
  const hasData = (await listReleaseObjects('persistentvolumeclaims')).length > 0
  const previousState = hasData ? await readState(namespace, plan) : null
  const rejection =
    previousState && findUpgradeError(plan, previousState, await listReleaseObjects('pods'))
  if (rejection !== null) throw new CliError(rejection)
  if (
    previousState !== null &&
    previousState.podsChecksum !== plan.podsChecksum &&
    !plan.restartWhileUnready
  )
    await requireSafeRollout(() => listReleaseObjects('pods'), timeoutMs)

  const secrets = new ReleaseSecrets(namespace, plan)
  const knownPassword = hasData ? await secrets.knownPassword() : undefined
  const hadCredentials =
    hasData && usesSasl(plan.protocol) && usesSasl((previousState ?? plan).protocol)
  if (
    hadCredentials &&
    (knownPassword ?? (await secrets.readPassword(administrator))) === undefined
  ) {
    throw new CliError(
      `The PVCs data-${plan.name}-… contain a cluster whose secrets are missing, and it would reject a new password. Create the secret ${plan.name}-user-admin with the previous "password", or delete the PVCs to start a new cluster.`,
    )
  }
  await secrets.ensureNodeSecrets()
  await secrets.ensureCertificate()
  const [admin] = await secrets.ensureCredentials()
  if (knownPassword === undefined && admin.password !== undefined)
    await secrets.setKnownPassword(admin.password)

  const isShrinking = previousState !== null && plan.replicas < previousState.replicas
  const isDraining = isShrinking && plan.scaleDown === 'drain'
  const drainedFrom = previousState?.drainedFrom ?? null
  const state: State = {
    ...releaseParameters(plan),
    // The provision hook updates `replicas`, `podsChecksum` and `volumeBytes` after the upgrade has
    // been applied.
    replicas: Math.max(plan.replicas, previousState?.replicas ?? 0),
    podsChecksum: (previousState ?? plan).podsChecksum,
    volumeBytes: (previousState ?? plan).volumeBytes,
    managed: previousState?.managed ?? nothingManaged,
    drainedFrom: isDraining ? Math.min(plan.replicas, drainedFrom ?? Infinity) : drainedFrom,
  }
  await writeState(namespace, plan, state)
  if (!isShrinking) return
  const advice = isDraining
    ? 'Draining failed; rerun the upgrade to continue.'
    : `Drain them first, or set scaleDown=drain: trimaran cluster remove --above ${plan.replicas - 1} --drain-only`
  await clusterRemove(
    run,
    plan,
    await findValidCredentials(plan, admin, knownPassword),
    ['--above', plan.replicas - 1, isDraining ? '--drain-only' : '--check'],
    `Brokers ${plan.replicas} and above still hold partitions and cannot be removed. ${advice}`,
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
