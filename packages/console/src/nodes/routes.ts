/** The console's routes for the node list, one node's details, and the metadata browser. */
import { integer, optional, paging, text } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { get } from '../route.ts'
import { loadAuthorizedView } from '../authorized-view.ts'
import { chartPointCount, chartSpanMs, buildTrafficCharts, buildMeterRows } from '../traffic.ts'
import { treeNodeAt } from './metadata-tree.ts'
import { getAuthorizedQuorum } from './quorum.ts'
import { buildNodeRows } from './rows.ts'

export const nodeRoutes = {
  nodes: get({
    input: {},
    async handle(context) {
      const view = await loadAuthorizedView(context)
      const { clusterId, seesCluster, sampledMs, curvesSinceMs } = view
      return {
        rows: buildNodeRows(view),
        quorum: getAuthorizedQuorum(view),
        busy: view.busyNodes,
        clusterId,
        seesCluster,
        sampledMs,
        curvesSinceMs,
      }
    },
  }),
  node: get({
    input: { node: integer() },
    async handle(context, { node: nodeId }) {
      const view = await loadAuthorizedView(context)
      const row = buildNodeRows(view).find(each => each.nodeId === nodeId)
      if (row === undefined) throw new HttpError(404, `There is no node ${nodeId}.`)
      const node = view.node(nodeId)
      const live = node?.isUnresponsive === false ? node : null
      return {
        ...row,
        busy: view.busyNodes.filter(each => each.nodeId === nodeId),
        facts: live?.facts ?? null,
        meters: live?.traffic ? buildMeterRows([live.traffic]) : [],
        ...buildTrafficCharts(view, view.nodeRateSeries(nodeId, chartSpanMs, chartPointCount)),
        seesCluster: view.seesCluster,
      }
    },
  }),
  metadata: get({
    input: { path: optional(text({ mayBeEmpty: true }), '/'), ...paging },
    handle: treeNodeAt,
  }),
}
