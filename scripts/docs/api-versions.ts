import { apiVersions } from '../../packages/broker/src/api/18-api-versions.ts'
import { controllerHandlers, handlers } from '../../packages/broker/src/api/table.ts'
import { type Regions, table, yesNo } from './markdown.ts'

export function apiVersionRegions(): Regions {
  // The dispatcher adds ApiVersions to both handler tables.
  const implicit = apiVersions(() => [])
  const controllerKeys = new Set([...controllerHandlers, implicit].map(({ api }) => api.key))
  const rows = [...handlers, implicit]
    .toSorted((a, b) => a.api.key - b.api.key)
    .map(({ api, versions: { min, max } }) => [
      String(api.key),
      api.name,
      min === max ? String(min) : `${min}–${max}`,
      yesNo(controllerKeys.has(api.key)),
    ])
  return { apis: table(['Key', 'API', 'Versions', 'Controller listener'], rows) }
}
