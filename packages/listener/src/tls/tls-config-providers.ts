/**
 * Resolves config provider references before dynamic configs reach the TLS key stores and trust
 * stores.
 */
import { ClusterError, type LogEvent } from '@trimaran/common'
import { resolveDynamicTlsSecrets } from '@trimaran/config/provider-references'
import type { TlsListeners } from './tls-listeners.ts'

type Properties = ReadonlyMap<string, string>
type DynamicConfigTarget = Pick<TlsListeners, 'applyDynamicConfig'>

function tryResolve(staticConfig: Properties, dynamic: Properties): Properties | ClusterError {
  try {
    return resolveDynamicTlsSecrets(staticConfig, dynamic)
  } catch (error) {
    if (error instanceof ClusterError) return error
    throw error
  }
}

/** Returns a validator of dynamic configs that resolves their references first. */
export const validatorWithProviders =
  (tls: TlsListeners, staticConfig: Properties): TlsListeners['validateDynamicConfig'] =>
  (dynamic, listenerNames) => {
    const resolved = tryResolve(staticConfig, dynamic)
    return resolved instanceof ClusterError
      ? Promise.resolve(resolved.message)
      : tls.validateDynamicConfig(resolved, listenerNames)
  }

/** Wraps `stores`, so that references are resolved before a dynamic config is applied. */
export const configTargetWithProviders = (
  stores: DynamicConfigTarget,
  staticConfig: Properties,
  logEvent: LogEvent,
): DynamicConfigTarget => ({
  applyDynamicConfig(dynamic) {
    const resolved = tryResolve(staticConfig, dynamic)
    if (resolved instanceof ClusterError)
      logEvent('error', 'dynamic TLS key store or trust store config not applied', {
        problem: resolved.message,
      })
    else stores.applyDynamicConfig(resolved)
  },
})
