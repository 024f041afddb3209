/**
 * DescribeConfigs v1–4: returns the configs of topics, groups, this broker and its loggers, with
 * their sources and optionally their synonyms. v3+ adds the type and documentation (KIP-569).
 *
 * - A broker describes only itself and the cluster-wide default (the empty name). Any other id is
 *   INVALID_REQUEST. Sensitive values are never returned.
 * - Duplicate resources are returned once. An empty key list selects all keys.
 * - Before v4, a resource with a name or value of more than 32,767 bytes is UNSUPPORTED_VERSION.
 *
 * Not supported: client metrics resources (INVALID_REQUEST).
 */
import { mapInSteps } from '@trimaran/common'
import {
  describeBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  type DescribedConfig,
} from '@trimaran/metadata'
import {
  apis,
  errorCodes,
  fitsShortString,
  inVersions,
  type RequestOf,
  type ResponseOf,
} from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { describeLoggers } from '../broker-loggers.lazy.ts'
import { topicNameError } from '../metadata/topics.ts'
import { authorizeConfigResource, resourceTypes } from '../admin/alter-configs.ts'
import { type AdminContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.describeConfigs>
type Resource = Request['resources'][number]
type ResourceResponse = ResponseOf<typeof apis.describeConfigs>['results'][number]
type ConfigResponse = ResourceResponse['configs'][number]

export const describeConfigs = handler({
  api: apis.describeConfigs,
  versions: { min: 1, max: 4 },
  access: (request, context) =>
    authorizeEach(request, 'resources', 'results', resource => {
      const denial = authorizeConfigResource('describeConfigs', resource, context)
      return denial && { ...denial, configs: [] }
    }),
  *handle(request, context: AdminContext) {
    const resources = new Map<string, Resource>()
    for (const resource of request.resources) {
      resources.set(`${resource.resourceType} ${resource.resourceName}`, resource)
      yield
    }
    const fixed = withFixedImage(context)
    const toResponse = configResponder(request)
    const results = yield* mapInSteps(resources.values(), each => describe(each, toResponse, fixed))
    return { results }
  },
  errorResponse: ({ resources }, errorCode) => ({
    results: resources.map(resource => failed(resource, errorCode, null)),
  }),
})

function describe(
  resource: Resource,
  toResponse: (config: DescribedConfig) => ConfigResponse,
  context: AdminContext,
): ResourceResponse {
  const { resourceType, resourceName, configurationKeys } = resource
  const found = lookUpConfigs(resource, context)
  if (found.kind === 'rejected') return failed(resource, found.errorCode, found.errorMessage)
  const keys =
    configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys)
  const configs = found.configs
    .filter(config => keys === null || keys.has(config.name))
    .map(toResponse)
  const isFlexible = inVersions(apis.describeConfigs.flexible, context.header.apiVersion)
  const oversized = isFlexible ? undefined : configs.find(config => !fitsOldVersions(config))
  if (oversized !== undefined) {
    const message = `The config ${oversized.name.slice(0, quotedLengthMax)} exceeds 32,767 bytes, which requires DescribeConfigs v4. Shorten it, or use a newer client.`
    return failed(resource, errorCodes.UNSUPPORTED_VERSION, message)
  }
  return { errorCode: errorCodes.NONE, errorMessage: null, resourceType, resourceName, configs }
}

const quotedLengthMax = 200

/** Flexible versions and config files can set longer strings than older versions can encode. */
const fitsOldVersions = (config: ConfigResponse): boolean =>
  [config, ...config.synonyms].every(
    ({ name, value }) => fitsShortString(name) && fitsShortString(value ?? ''),
  )

const failed = (
  { resourceType, resourceName }: Resource,
  errorCode: number,
  errorMessage: string | null,
): ResourceResponse => ({ errorCode, errorMessage, resourceType, resourceName, configs: [] })

type ConfigLookup =
  | { readonly kind: 'found'; readonly configs: readonly DescribedConfig[] }
  | { readonly kind: 'rejected'; readonly errorCode: number; readonly errorMessage: string }

const rejected = (errorCode: number, errorMessage: string): ConfigLookup => ({
  kind: 'rejected',
  errorCode,
  errorMessage,
})

function lookUpConfigs(
  { resourceType, resourceName }: Resource,
  context: AdminContext,
): ConfigLookup {
  const image = context.image()
  const { properties } = context.config
  if (resourceType === resourceTypes.topic) {
    const problem = topicNameError(resourceName)
    if (problem !== null) return rejected(errorCodes.INVALID_TOPIC_EXCEPTION, problem)
    if (!image.topicsByName.has(resourceName)) {
      return rejected(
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
      return rejected(errorCodes.INVALID_REQUEST, 'Group name must not be empty')
    return {
      kind: 'found',
      configs: describeGroupConfigs(image, properties, resourceName, context.nodeId),
    }
  }
  if (resourceType === resourceTypes.brokerLogger) {
    const configs = describeLoggers(resourceName, context)
    return 'errorCode' in configs
      ? rejected(configs.errorCode, configs.errorMessage ?? '')
      : { kind: 'found', configs }
  }
  if (resourceType !== resourceTypes.broker) {
    return rejected(
      errorCodes.INVALID_REQUEST,
      `Configurations of resource type ${resourceType} are not supported.`,
    )
  }
  if (resourceName !== '' && resourceName !== String(context.nodeId)) {
    const message = `Unexpected broker id, expected ${context.nodeId} or empty string, but received ${resourceName}`
    return rejected(errorCodes.INVALID_REQUEST, message)
  }
  const brokerId = resourceName === '' ? null : context.nodeId
  return { kind: 'found', configs: describeBrokerConfigs(image, properties, brokerId) }
}

/** Topics share the descriptions of their defaults, so their responses can be shared too. */
function configResponder(request: Request): (config: DescribedConfig) => ConfigResponse {
  const responses = new Map<DescribedConfig, ConfigResponse>()
  return config => {
    let response = responses.get(config)
    if (response === undefined)
      responses.set(config, (response = toConfigResponse(config, request)))
    return response
  }
}

const toConfigResponse = (config: DescribedConfig, request: Request): ConfigResponse => ({
  name: config.name,
  value: config.value,
  readOnly: config.readOnly,
  configSource: config.source,
  isSensitive: config.isSensitive,
  synonyms: request.includeSynonyms ? config.synonyms : [],
  configType: config.configType,
  documentation: request.includeDocumentation ? config.documentation : null,
})
