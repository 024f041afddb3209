import type { ServerResponse } from 'node:http'
import { selectHealthEvents } from '../health/health-events.ts'
import type { ClusterNode } from '../node.ts'
import { scanNodeStatus } from '../node/status/node-status.ts'
import { writeJson } from './json-writer.ts'
import { streamResponse } from './responses.ts'

const route = { endpoint: '/status', type: 'application/json' }

export const serveStatus = (
  response: ServerResponse,
  node: ClusterNode,
  withEvents: boolean,
): Promise<void> =>
  streamResponse(response, node.monitoringScheduler, route, function* (write) {
    const { summary, partitions } = yield* scanNodeStatus(node)
    const events = withEvents
      ? yield* selectHealthEvents(yield* node.journal.eventsInSteps())
      : undefined
    yield* writeJson(write, new Map(Object.entries({ ...summary, partitions, events })))
  })
