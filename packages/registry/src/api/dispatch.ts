/** Routes a REST request of the schema registry to its handler, and maps errors to responses. */
import { SchemaError } from '@trimaran/schema/format'
import { invalidSchema, RegistryError } from '../core/errors.ts'
import { ColdCacheError } from '../core/parser.ts'
import {
  errorResponse,
  pathSegments,
  type RegistryRequest,
  type RegistryResponse,
} from '../exchange.ts'
import type { SchemaStore } from '../store/schema-store.ts'
import { RequestInput } from './input.ts'
import { type Handler, type Route, routes } from './routes.ts'

type Store = Pick<SchemaStore, 'catalog' | 'acceptLoss' | 'catchUp' | 'tryCatchUp' | 'write'>

const patterns = Object.entries(routes).map(([signature, route]) => {
  const [method, ...parts] = signature.split(/[ /]+/).filter(part => part !== '')
  return { method, parts, route }
})

/** The first path segments of the REST proxy's routes. */
const restProxyResources = new Set(['brokers', 'consumers', 'topics', 'v3'])
/** The Confluent features that this registry lacks, by the first segment of their path. */
const unsupportedFeatures = new Map([
  ['associations', 'associations'],
  ['catalog', 'the stream catalog'],
  ['contexts', 'contexts'],
  ['dek-registry', 'encryption keys'],
  ['exporters', 'exporters'],
])

function matchPath(
  parts: readonly string[],
  segments: readonly string[],
): Map<string, string> | null {
  const requiredCount = parts.length - (parts.at(-1)?.endsWith('?') ? 1 : 0)
  if (segments.length < requiredCount) return null
  const parameters = new Map<string, string>()
  for (const [index, segment] of segments.entries()) {
    const part = parts[index]
    if (part?.startsWith(':')) parameters.set(part.replaceAll(/[:?]/g, ''), segment)
    else if (part !== segment) return null
  }
  return parameters
}

function findRoute(request: RegistryRequest): { route: Route; input: RequestInput } {
  const segments = pathSegments(request.url)
  const requestMethod = request.method === 'HEAD' ? 'GET' : request.method
  const allowed = []
  for (const { method, parts, route } of patterns) {
    const parameters = matchPath(parts, segments)
    if (parameters === null) continue
    if (method === requestMethod) return { route, input: new RequestInput(request, parameters) }
    allowed.push(method)
  }
  if (restProxyResources.has(segments[0] ?? ''))
    throw new RegistryError(
      'routeNotFound',
      'This port serves the schema registry. The REST Proxy API has its own port, which rest.proxy.listener sets.',
    )
  const feature = unsupportedFeatures.get(segments[0] ?? '')
  const path = `/${segments.join('/')}`
  if (feature !== undefined)
    throw new RegistryError('routeNotFound', `This schema registry does not support ${feature}.`)
  if (allowed.length > 0)
    throw new RegistryError('methodNotAllowed', `${path} allows only ${allowed.join(', ')}.`)
  throw new RegistryError('routeNotFound', `The schema registry has no route ${path}.`)
}

function toErrorResponse(error: unknown): RegistryResponse {
  if (error instanceof RegistryError) return errorResponse(error.code, error.message)
  if (!(error instanceof SchemaError)) throw error
  return toErrorResponse(invalidSchema(error))
}

/** Rejects only if the registry has a bug. */
export async function dispatch(store: Store, request: RegistryRequest): Promise<RegistryResponse> {
  try {
    const { route, input } = findRoute(request)
    const results = new Map<string, unknown>()
    const run = <T>(handle: Handler<T>, catalog = store.catalog): T => {
      catalog.parser.startRequest(results)
      return handle(catalog, input)
    }
    const respond = (result: unknown): RegistryResponse => ({
      status: 200,
      body: typeof result === 'string' ? result : JSON.stringify(result),
      isCacheable: route.kind === 'immutable',
    })
    if (route.kind === 'acceptLoss') return respond({ lost: await store.acceptLoss() })
    if (route.kind === 'write') {
      const result = await store.write(catalog => run(route.handle, catalog))
      return run(() => respond(result))
    }
    if (route.kind === 'immutable') {
      try {
        return respond(run(route.handle))
      } catch (error) {
        // Another node may have just registered the schema, so after a 404, catch up and try again.
        if (toErrorResponse(error).status !== 404) throw error
      }
    }
    const isStable = route.kind === 'read' && route.isStable !== undefined && run(route.isStable)
    await (isStable ? store.tryCatchUp() : store.catchUp())
    return respond(run(route.handle))
  } catch (error) {
    return error instanceof ColdCacheError ? dispatch(store, request) : toErrorResponse(error)
  }
}
