/**
 * DescribeConfigs v1–4: returns the configs of topics, groups and this broker, with their sources
 * and optionally their synonyms. v3+ adds the type and documentation (KIP-569).
 *
 * - A broker describes only itself and the cluster-wide default (the empty name). Any other id is
 *   INVALID_REQUEST. Sensitive values are never returned.
 * - Duplicate resources are returned once. An empty key list selects all keys.
 *
 * Not supported: broker logger and client metrics resources (INVALID_REQUEST).
 */
import {
  describeBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  type DescribedConfig,
} from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { each } from '../access/rules.ts'
import { topicNameProblem } from '../topics.ts'
import { denialOf, resourceTypes } from './alter-configs.ts'
import { handler, type AdminContext } from './handler.ts'

type Request = RequestOf<typeof apis.describeConfigs>
type Resource = Request['resources'][number]
type ResourceResponse = ResponseOf<typeof apis.describeConfigs>['results'][number]
type ConfigResponse = ResourceResponse['configs'][number]

export const describeConfigs = handler({
  api: apis.describeConfigs,
  versions: { min: 1, max: 4 },
  access: (request, context) =>
    each(request, 'resources', 'results', resource => {
      const denial = denialOf('describeConfigs', resource, context)
      return denial && { ...denial, configs: [] }
    }),
  handle: (request, context: AdminContext) => {
    const resources = new Map(
      request.resources.map(resource => [
        `${resource.resourceType} ${resource.resourceName}`,
        resource,
      ]),
    )
    const results = [...resources.values()].map(resource => describe(resource, request, context))
    return { results }
  },
  errorResponse: ({ resources }, errorCode) => ({
    results: resources.map(resource => failed(resource, errorCode, null)),
  }),
})

function describe(resource: Resource, request: Request, context: AdminContext): ResourceResponse {
  const { resourceType, resourceName, configurationKeys } = resource
  const found = configsOf(resource, context)
  if (found.kind === 'refused') return failed(resource, found.errorCode, found.errorMessage)
  const keys =
    configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys)
  const configs = found.configs
    .filter(config => keys === null || keys.has(config.name))
    .map(config => responseOf(config, request))
  return { errorCode: errorCodes.NONE, errorMessage: null, resourceType, resourceName, configs }
}

const failed = (
  { resourceType, resourceName }: Resource,
  errorCode: number,
  errorMessage: string | null,
): ResourceResponse => ({ errorCode, errorMessage, resourceType, resourceName, configs: [] })

type Found =
  | { readonly kind: 'found'; readonly configs: readonly DescribedConfig[] }
  | { readonly kind: 'refused'; readonly errorCode: number; readonly errorMessage: string }

const refused = (errorCode: number, errorMessage: string): Found => ({
  kind: 'refused',
  errorCode,
  errorMessage,
})

function configsOf({ resourceType, resourceName }: Resource, context: AdminContext): Found {
  const image = context.image()
  const { properties } = context.config
  if (resourceType === resourceTypes.topic) {
    const problem = topicNameProblem(resourceName)
    if (problem !== null) return refused(errorCodes.INVALID_TOPIC_EXCEPTION, problem)
    if (!image.topicsByName.has(resourceName)) {
      return refused(
        errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
        `The topic '${resourceName}' does not exist.`,
      )
    }
    return {
      kind: 'found',
      configs: describeTopicConfigs(image, properties, resourceName, context.nodeId),
    }
  }
  if (resourceType === resourceTypes.group) {
    if (resourceName === '')
      return refused(errorCodes.INVALID_REQUEST, 'Group name must not be empty')
    return {
      kind: 'found',
      configs: describeGroupConfigs(image, properties, resourceName, context.nodeId),
    }
  }
  if (resourceType !== resourceTypes.broker) {
    return refused(
      errorCodes.INVALID_REQUEST,
      `Configurations of resource type ${resourceType} are not supported.`,
    )
  }
  if (resourceName !== '' && resourceName !== String(context.nodeId)) {
    const message = `Unexpected broker id, expected ${context.nodeId} or empty string, but received ${resourceName}`
    return refused(errorCodes.INVALID_REQUEST, message)
  }
  const brokerId = resourceName === '' ? null : context.nodeId
  return { kind: 'found', configs: describeBrokerConfigs(image, properties, brokerId) }
}

const responseOf = (config: DescribedConfig, request: Request): ConfigResponse => ({
  name: config.name,
  value: config.value,
  readOnly: config.readOnly,
  configSource: config.source,
  isSensitive: config.isSensitive,
  synonyms: request.includeSynonyms ? config.synonyms : [],
  configType: config.configType,
  documentation: request.includeDocumentation ? config.documentation : null,
})
