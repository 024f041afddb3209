import { anonymousPrincipal } from '@trimaran/common'
import { configDefOf, configKey, type ControllerRequests, type Image } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { AdminContext } from '../dispatch/context.ts'

/** Maximum names per log line. One request can create ten thousand topics. */
const namesMax = 100

/**
 * Writes an audit line for a cluster change and the client that requested it, on the broker that
 * received the request.
 */
export function logChange(
  { logEvent, header, connection }: AdminContext,
  message: string,
  names: readonly string[],
  fields: Readonly<Record<string, unknown>> = {},
): void {
  if (names.length === 0) return
  logEvent('info', message, {
    names: names.slice(0, namesMax),
    ...(names.length > namesMax ? { count: names.length } : {}),
    ...fields,
    ...(connection.principal === anonymousPrincipal ? {} : { principal: connection.principal }),
    clientId: header.clientId,
    client: connection.remoteAddress,
  })
}

/** Returns the successful results of a request that can partially fail. */
export const successfulResults = <T extends { readonly errorCode: number }>(
  responses: readonly T[],
): T[] => responses.filter(({ errorCode }) => errorCode === errorCodes.NONE)

type ResourceChange = ControllerRequests['alterConfigs']['request']['resources'][number]

/** Logs each key with its old and new values, unless it is sensitive. Null means the default. */
export function logConfigChange(
  context: AdminContext,
  image: Image,
  { resourceType, resourceName, changes }: ResourceChange,
): void {
  const overrides = image.configs.get(configKey(resourceType, resourceName))
  const logged = changes.map(({ name, operation, value }) => {
    const def = configDefOf(resourceType, name)
    if (def?.sensitive !== false) return { name, operation }
    return { name, operation, before: overrides?.get(name) ?? null, value }
  })
  const resource = `${resourceType} ${resourceName === '' ? 'default' : resourceName}`
  logChange(context, 'settings changed', [resource], { changes: logged })
}
