/** The input and the persistent state of the Helm chart's hooks. */
import { gunzipSync, gzipSync } from 'node:zlib'
import type { TopicEntry, UserEntry } from '@trimaran/admin/declarative/desired-state'
import type { Login } from '@trimaran/local-cluster/secure/credentials'
import type { Acl } from '@trimaran/protocol'
import type { NamespaceClient } from './kubernetes.ts'

/** A user of a cluster file, whose password comes from a Kubernetes secret. */
export interface DesiredUser extends Pick<UserEntry, 'acls' | 'quotas'> {
  readonly passwordSecret?: { readonly name: string; readonly key?: string }
}

/** The release parameters that the hooks compare across upgrades. */
export interface ReleaseParameters {
  readonly protocol: Login['protocol']
  readonly clusterId: string
  readonly voters: number
  readonly controllers: number
  readonly replicas: number
  readonly volumeBytes: number
  /** A checksum of the values whose change restarts the pods. */
  readonly podsChecksum: string
}

/**
 * The values of a release, as passed by the chart's `hooks.yaml` and already validated by its
 * schema.
 */
export interface ReleaseValues extends ReleaseParameters {
  readonly name: string
  readonly namespace: string
  readonly bootstrapServer: string
  readonly scaleDown: 'drain' | 'refuse'
  readonly restartWhileUnready: boolean
  /** The StatefulSets that must be spread over hosts although no value asks for that. */
  readonly poolsWithDefaultSpread?: readonly string[]
  /** Brokers advertise a fixed host with a NodePort, and `external.trafficPolicy` is not set. */
  readonly needsTrafficPolicy?: boolean
  readonly tlsSecret: string
  /**
   * The host names for the certificate that the chart issues. Null if the user or cert-manager
   * provides the certificate.
   */
  readonly ownCertificateHosts: readonly string[] | null
  readonly users: Readonly<Record<string, DesiredUser>>
  readonly topics: Readonly<Record<string, TopicEntry>>
}

/**
 * The resources created from the Helm values. Only these are deleted when removed from the values.
 */
export interface ManagedResources {
  readonly users: readonly string[]
  readonly acls: readonly Acl[]
  readonly quotas: readonly (readonly [user: string, key: string])[]
  readonly configs: readonly (readonly [topic: string, key: string])[]
}

export const noManagedResources: ManagedResources = { users: [], acls: [], quotas: [], configs: [] }

/**
 * The hooks' persistent state. Like the PVCs, it outlives the release. `replicas` counts the
 * brokers that may hold data.
 */
export interface HookState extends ReleaseParameters {
  readonly managed: ManagedResources
  /** The lowest broker id that an unfinished scale-down started to drain. */
  readonly drainedFrom: number | null
}

export async function readState(
  namespace: NamespaceClient,
  { name }: ReleaseValues,
): Promise<HookState | null> {
  const { state, managed } = (await namespace.read('configmaps', `${name}-state`)) ?? {}
  if (state === undefined || managed === undefined) return null
  const decompressed = gunzipSync(Buffer.from(managed, 'base64')).toString()
  return {
    ...(JSON.parse(state) as HookState),
    managed: JSON.parse(decompressed) as ManagedResources,
  }
}

/** Compresses `managed`, because 7,000 uncompressed ACLs would fill a ConfigMap's 1 MiB. */
export const writeState = (
  namespace: NamespaceClient,
  { name }: ReleaseValues,
  { managed, ...state }: HookState,
): Promise<void> =>
  namespace.write('configmaps', `${name}-state`, {
    state: JSON.stringify(state),
    managed: gzipSync(JSON.stringify(managed)).toString('base64'),
  })

export function releaseParameters(release: ReleaseValues): ReleaseParameters {
  const { protocol, clusterId, voters, controllers, replicas, volumeBytes, podsChecksum } = release
  return { protocol, clusterId, voters, controllers, replicas, volumeBytes, podsChecksum }
}
