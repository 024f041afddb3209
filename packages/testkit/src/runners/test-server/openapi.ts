import { productVersion } from '@trimaran/common/tool'
import { toJsonSchema } from '@valibot/to-json-schema'
import * as v from 'valibot'
import { listFaults } from '../../checker/faults/catalog.ts'
import type { Method } from '../../cluster/api/methods.ts'
import { faultName } from '../../cluster/api/schemas.ts'
import { fields, oneOf, type Rule } from '../../support/arguments.ts'
import { bodyRules, routes } from './routes.ts'

export const methodPrefix = '/v1/'

export const errorStatuses = {
  BAD_REQUEST: 400,
  UNAUTHORIZED: 401,
  NOT_FOUND: 404,
  METHOD_NOT_ALLOWED: 405,
  ASSERTION_FAILED: 409,
  TOO_LARGE: 413,
  TOO_MANY_REQUESTS: 429,
  FAILED: 500,
  TIMEOUT: 504,
} as const

function json(rule: Rule): object {
  const { $schema: _, ...schema } = toJsonSchema(rule, {
    target: 'draft-2020-12',
    // A pipe first rejects values that valibot would mistake for an object, and then describes it.
    typeMode: 'output',
    ignoreActions: ['check', 'finite'],
    overrideSchema: ({ valibotSchema, jsonSchema }) => {
      if (valibotSchema === faultName)
        return { type: 'string', enum: listFaults().map(({ name }) => name) }
      // Only JavaScript callers need fractions and `Infinity`.
      return jsonSchema.type === 'number' ? { type: 'integer' } : undefined
    },
  })
  return { content: { 'application/json': { schema } } }
}

const post = (operationId: string, route: Method): object => ({
  post: {
    operationId,
    summary: route.summary,
    requestBody: json(fields(bodyRules(route))),
    responses: {
      200: {
        description: 'Success',
        ...json(v.strictObject({ result: route.result ?? v.null() })),
      },
      default: { $ref: '#/components/responses/Error' },
    },
  },
})

const get = (operationId: string, description: string): object => ({
  get: {
    operationId,
    security: [],
    responses: { 200: { description, ...json(v.looseObject({})) } },
  },
})

export function openApiDocument(): object {
  const error = v.strictObject({ code: oneOf(Object.keys(errorStatuses)), message: v.string() })
  const description = Object.entries(errorStatuses)
    .map(([name, status]) => `${status} ${name}`)
    .join(', ')
  const methods = [...routes].map(([name, route]) => [methodPrefix + name, post(name, route)])
  return {
    openapi: '3.1.0',
    info: { title: 'Trimaran test server', version: productVersion },
    security: [{ token: [] }],
    paths: {
      '/livez': get('livez', 'The server is running.'),
      '/openapi.json': get('openapi', 'This document.'),
      ...Object.fromEntries(methods),
    },
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: { Error: { description, ...json(v.strictObject({ error })) } },
    },
  }
}
