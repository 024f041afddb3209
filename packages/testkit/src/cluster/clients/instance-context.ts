import { AsyncLocalStorage } from 'node:async_hooks'

/** Set for the code that `run` starts, which reaches the cluster through its own addresses. */
export const instanceContext = new AsyncLocalStorage<{
  readonly clusterId: string
  readonly takeBrokers: () => string[]
  /** Reports that `connect` has replaced the retry settings of a client. */
  readonly onShortRetries: () => void
  readonly onConsumerError: () => void
}>()

/** Returns the addresses of the calling application instance, or undefined for other callers. */
export function instanceBrokers(clusterId: string): string[] | undefined {
  const context = instanceContext.getStore()
  return context?.clusterId === clusterId ? context.takeBrokers() : undefined
}
