/**
 * As in Kafka, a broker validates a new keystore or truststore before it forwards the config change
 * to the controller.
 */
import { configKey, type ControllerRequests, listenerOfStoreKey } from '@trimaran/metadata'
import type { AdminContext } from '../dispatch/context.ts'

type ResourceChange = ControllerRequests['alterConfigs']['request']['resources'][number]

export const changesTlsStores = ({
  resourceType,
  resourceName,
  changes,
}: ResourceChange): boolean =>
  resourceType === 'broker' &&
  resourceName !== '' &&
  changes.some(({ name }) => listenerOfStoreKey(name) !== null)

/** Resolves with the reason to reject the change, or null. */
export function validateTlsStores(
  { resourceName, changes }: ResourceChange,
  context: AdminContext,
): Promise<string | null> {
  const { nodeId, checkStores } = context
  const setsStoreKey = changes.some(
    ({ name, value }) => value !== null && listenerOfStoreKey(name) !== null,
  )
  // An invalid value must be removable even while its broker is down.
  if (resourceName !== String(nodeId) || checkStores === undefined) {
    const problem =
      resourceName === String(nodeId)
        ? `Broker ${nodeId} has no TLS listener.`
        : `Unexpected broker id, expected ${nodeId}, but received ${resourceName}: send the request to that broker, which must validate the new keystore or truststore.`
    return Promise.resolve(setsStoreKey ? problem : null)
  }
  const dynamic = new Map(context.image().configs.get(configKey('broker', resourceName)))
  for (const { name, value } of changes) {
    if (value === null) dynamic.delete(name)
    else dynamic.set(name, value)
  }
  return checkStores(
    dynamic,
    new Set(changes.flatMap(({ name }) => listenerOfStoreKey(name) ?? [])),
  )
}
