import type { Field } from '../../packages/console/src/input.ts'
import { labRoutes } from '../../packages/console/src/lab.ts'
import { HttpError } from '../../packages/console/src/http-error.ts'
import type { RouteTable } from '../../packages/console/src/route.ts'
import { routes } from '../../packages/console/src/routes.ts'
import { code, codeList, type Regions, table } from './markdown.ts'
import { routeDescriptions } from './route-descriptions.ts'

const responses = { get: 'JSON', action: 'JSON', stream: 'stream', download: 'file' }

/** Fields are validators without metadata, so an optional one is recognized by trying it. */
function parameterText([name, field]: [string, Field<unknown, never>]): string {
  try {
    const fallback = field.read(undefined, name)
    return fallback === undefined ? `${name}?` : `${name}=${JSON.stringify(fallback)}`
  } catch (error) {
    if (error instanceof HttpError) return name
    throw error
  }
}

export function httpRegions(): Regions {
  // No handler runs here, so the lab routes need no lab.
  const all: RouteTable = { ...routes, ...labRoutes(undefined as never) }
  const descriptions: Readonly<Record<string, string>> = routeDescriptions
  const routeTable = (paths: RegExp): string =>
    table(
      ['Route', 'Parameters', 'Response', 'Description'],
      Object.entries(all)
        .filter(([path]) => paths.test(path))
        .map(([path, { kind, input }]) => [
          code(`${kind === 'action' ? 'POST' : 'GET'} ${path}`),
          codeList(Object.entries(input).map(parameterText)),
          responses[kind],
          descriptions[path] ?? '',
        ]),
    )
  return {
    queries: routeTable(/^(?!\/|actions\/)/),
    actions: routeTable(/^actions\//),
    cmak: routeTable(/^\//),
  }
}
