import type { ClientOptions } from '@trimaran/client'
import type { Admin } from './admin.ts'
import type { DynamicConfigs } from './dynamic-configs.ts'
import type { Groups } from './groups.ts'
import type { RequestFaults } from './request-faults.ts'
import type { Topics } from './topics.ts'

export interface Internals {
  readonly admin: Admin
  readonly groups: Groups
  readonly topics: Topics
  readonly requestFaults: RequestFaults
  readonly dynamicConfigs: DynamicConfigs
  readonly cancelUnstoppedWarning: () => void
  /** Replaces the transport of the test kit's own client. */
  dial?: ClientOptions['dial']
}

/**
 * Gives `LocalCluster` access to the parts of a `Cluster` without adding them to the public API.
 */
export const internals = new WeakMap<object, Internals>()
