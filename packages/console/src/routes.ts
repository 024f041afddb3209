import { accessRoutes } from './access/routes.ts'
import { clientRoutes } from './clients/routes.ts'
import { cmakRoutes } from './cmak.ts'
import { groupRoutes } from './groups/routes.ts'
import { startGroupMonitor } from './groups/group-monitor.ts'
import { reassignmentRoutes } from './reassignments/routes.ts'
import { nodeRoutes } from './nodes/routes.ts'
import { overviewRoutes } from './overview/routes.ts'
import { whyRoutes } from './overview/why.ts'
import { recordRoutes } from './records/routes.ts'
import type { labRoutes } from './lab.ts'
import type { ResponseFrom, PathOf, PreviewFrom, RouteTable, Scope, SentTo } from './route.ts'
import { createSampler } from './sampler.ts'
import { schemaRoutes } from './schemas/routes.ts'
import { settingRoutes } from './settings/routes.ts'
import { topicRoutes } from './topics/routes.ts'

/** All API routes, by area. */
export const routes = {
  ...overviewRoutes,
  ...whyRoutes,
  ...recordRoutes,
  ...schemaRoutes,
  ...groupRoutes,
  ...clientRoutes,
  ...reassignmentRoutes,
  ...accessRoutes,
  ...cmakRoutes,
  ...topicRoutes,
  ...nodeRoutes,
  ...settingRoutes,
} satisfies RouteTable

/** With `console.always.on`, these start sampling before the first request. */
export const backgroundSamplers: readonly ((scope: Scope) => unknown)[] = [
  startGroupMonitor,
  createSampler,
]

export type Routes = typeof routes & ReturnType<typeof labRoutes>
export type GetPath = PathOf<Routes, 'get'>
export type StreamPath = PathOf<Routes, 'stream'>
export type DownloadPath = PathOf<Routes, 'download'>
export type ActionPath = PathOf<Routes, 'action'>
export type InputOf<P extends keyof Routes> = SentTo<Routes[P]>
export type ResponseOf<P extends keyof Routes> = ResponseFrom<Routes[P]>
export type PreviewOf<P extends keyof Routes> = PreviewFrom<Routes[P]>
