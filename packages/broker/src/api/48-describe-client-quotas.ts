/** DescribeClientQuotas v0–1: returns the quotas whose entities match a filter (KIP-546). */
import { mapInSteps, runToCompletion } from '@trimaran/common'
import {
  sortQuotaComponents,
  toQuotaComponents,
  quotaEntityFields,
  type CallOutcome,
} from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Component = RequestOf<typeof apis.describeClientQuotas>['components'][number]

const matchTypes = ['EXACT', 'DEFAULT', 'SPECIFIED'] as const

const failed = (outcome: CallOutcome) => ({ ...outcome, entries: null })

export const describeClientQuotas = handler({
  api: apis.describeClientQuotas,
  versions: { min: 0, max: 1 },
  access: requireClusterAccess('describeConfigs'),
  *handle({ components, strict }, context: AdminContext) {
    const problem = validateFilter(components)
    if (problem !== null) return failed(problem)
    const matches = yield* mapInSteps(context.image().clientQuotas.values(), quota => {
      const entity = sortQuotaComponents(toQuotaComponents(quota.entity))
      const isMatched = ({ entityType, matchType, match }: Component): boolean =>
        entity.some(
          component =>
            component.entityType === entityType &&
            (matchTypes[matchType] === 'SPECIFIED' || component.entityName === match),
        )
      if (!components.every(isMatched) || (strict && entity.length > components.length)) return []
      return [{ entity, values: [...quota.values].map(([key, value]) => ({ key, value })) }]
    })
    return { errorCode: errorCodes.NONE, errorMessage: '', entries: matches.flat() }
  },
  errorResponse: (_request, errorCode) => failed({ errorCode, errorMessage: null }),
})

const invalid = (errorMessage: string): CallOutcome => ({
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage,
})

function validateFilter(components: readonly Component[]): CallOutcome | null {
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('Invalid empty entity type.')
    if (!quotaEntityFields.has(entityType)) {
      const errorMessage = `Unsupported entity type ${entityType.slice(0, 200)}`
      return { errorCode: errorCodes.UNSUPPORTED_VERSION, errorMessage }
    }
    const type = matchTypes[matchType]
    if (type === undefined) return invalid(`Unknown match type ${matchType}`)
    if ((type === 'EXACT') === (match === null)) {
      const mismatch = match === null ? 'set match string to null' : 'also specified a match string'
      return invalid(`Request specified MATCH_TYPE_${type}, but ${mismatch}.`)
    }
  }
  const types = components.map(({ entityType }) => entityType)
  const [duplicateType] = runToCompletion(findDuplicateKeys(types, type => type))
  if (duplicateType !== undefined)
    return invalid(`Entity type ${duplicateType} cannot appear more than once in the filter.`)
  if (types.length === 1 || !types.includes('ip')) return null
  return invalid(
    'Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.',
  )
}
