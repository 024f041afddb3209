/**
 * ListConfigResources v0–1: lists topics, brokers, their loggers, and groups with config overrides
 * (KIP-1142). Web consoles and the Kafka tools use it to discover configurable resources. An
 * unknown type is UNSUPPORTED_VERSION.
 *
 * Client metrics resources are not supported. v0 covers only those, so it returns an empty list.
 */
import { type Steps } from '@trimaran/common'
import { groupIdsWithConfigs } from '@trimaran/metadata'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { resourceTypes } from '../admin/alter-configs.ts'
import { handler } from '../dispatch/handler.ts'

type Response = ResponseOf<typeof apis.listConfigResources>

const knownResourceTypes: readonly number[] = Object.values(resourceTypes)

export const listConfigResources = handler({
  api: apis.listConfigResources,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('describeConfigs'),
  *handle(request, context) {
    if (context.header.apiVersion === 0) return empty(request, errorCodes.NONE)
    const requested = new Set(
      request.resourceTypes.length === 0 ? knownResourceTypes : request.resourceTypes,
    )
    if ([...requested].some(type => !knownResourceTypes.includes(type)))
      return empty(request, errorCodes.UNSUPPORTED_VERSION)
    const image = context.image()
    const configResources: Response['configResources'][number][] = []
    function* list(resourceType: number, names: Iterable<string | number>): Steps {
      if (!requested.has(resourceType)) return
      for (const name of names) {
        configResources.push({ resourceName: `${name}`, resourceType })
        yield
      }
    }
    yield* list(resourceTypes.topic, image.topicsByName.keys())
    yield* list(resourceTypes.broker, image.brokers.keys())
    yield* list(resourceTypes.brokerLogger, image.brokers.keys())
    yield* list(resourceTypes.group, groupIdsWithConfigs(image))
    return { errorCode: errorCodes.NONE, configResources }
  },
  errorResponse: empty,
})

function empty(_request: unknown, errorCode: number): Response {
  return { errorCode, configResources: [] }
}
