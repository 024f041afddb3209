import { productVersion } from '@trimaran/common/tool'
import { objectOf, type Schema } from './json-schema.ts'
import { requestSchema, type Route, routes } from './routes.ts'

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

const json = (schema: Schema): object => ({ content: { 'application/json': { schema } } })

const post = (operationId: string, route: Route): object => ({
  post: {
    operationId,
    summary: route.summary,
    requestBody: json(requestSchema(route)),
    responses: {
      200: {
        description: 'Success',
        ...json(objectOf({ result: route.result ?? { type: 'null' } })),
      },
      default: { $ref: '#/components/responses/Error' },
    },
  },
})

const get = (operationId: string, description: string): object => ({
  get: {
    operationId,
    security: [],
    responses: { 200: { description, ...json({ type: 'object' }) } },
  },
})

export function openApiDocument(): object {
  const code: Schema = { type: 'string', enum: Object.keys(errorStatuses) }
  const error = objectOf({ code, message: { type: 'string' } })
  const description = Object.entries(errorStatuses)
    .map(([name, status]) => `${status} ${name}`)
    .join(', ')
  const methods = Object.entries(routes).map(([name, route]) => [
    methodPrefix + name,
    post(name, route),
  ])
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
      responses: { Error: { description, ...json(objectOf({ error })) } },
    },
  }
}
