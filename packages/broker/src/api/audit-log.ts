import { anonymous } from '@trimaran/common'
import { configDefOf, configKey, type ControllerRequests, type Image } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { AdminContext } from './handler.ts'

/** A line of the log has at most this many names. A script may create ten thousand topics with one request. */
const namesMax = 100

/**
 * Logs what a client has changed in the cluster, and which client it was, on the broker that was asked. An operator who
 * finds a topic gone in the morning looks for this line.
 */
export function logChange(
  { logEvent, header, connection }: AdminContext,
  phrase: string,
  names: readonly string[],
  fields: Readonly<Record<string, unknown>> = {},
): void {
  if (names.length === 0) return
  logEvent('info', phrase, {
    names: names.slice(0, namesMax),
    ...(names.length > namesMax ? { count: names.length } : {}),
    ...fields,
    ...(connection.principal === anonymous ? {} : { principal: connection.principal }),
    clientId: header.clientId,
    client: connection.remoteAddress,
  })
}

/** Returns the answers without an error, since a request for several things may be done only in part. */
export const doneOf = <T extends { readonly errorCode: number }>(responses: readonly T[]): T[] =>
  responses.filter(({ errorCode }) => errorCode === errorCodes.NONE)

type ResourceChange = ControllerRequests['alterConfigs']['request']['resources'][number]

/** Logs each key with its values before and after, unless it is a secret. Null stands for the default. */
export function logConfigChange(
  context: AdminContext,
  image: Image,
  { resourceType, resourceName, changes }: ResourceChange,
): void {
  const overrides = image.configs.get(configKey(resourceType, resourceName))
  const told = changes.map(({ name, operation, value }) => {
    const def = configDefOf(resourceType, name)
    if (def?.sensitive !== false) return { name, operation }
    return { name, operation, before: overrides?.get(name) ?? null, value }
  })
  const resource = `${resourceType} ${resourceName === '' ? 'default' : resourceName}`
  logChange(context, 'settings changed', [resource], { changes: told })
}
