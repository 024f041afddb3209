import { integer, optional, paging, text } from '../input.ts'
import { HttpError } from '../http-error.ts'
import { get } from '../route.ts'
import { authorizedViewOf } from '../authorized-view.ts'
import { chartPointCount, chartSpanMs, chartsOf, meterRowsOf } from '../traffic.ts'
import { treeNodeAt } from './metadata-tree.ts'
import { quorumOf } from './quorum.ts'
import { nodeRowsOf } from './rows.ts'

export const nodeRoutes = {
  nodes: get({
    input: {},
    async handle(context) {
      const view = await authorizedViewOf(context)
      const { clusterId, seesCluster, sampledMs, curvesSinceMs } = view
      return {
        rows: nodeRowsOf(view),
        quorum: quorumOf(view),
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
      const view = await authorizedViewOf(context)
      const row = nodeRowsOf(view).find(each => each.nodeId === nodeId)
      if (row === undefined) throw new HttpError(404, `There is no node ${nodeId}.`)
      const node = view.node(nodeId)
      const live = node?.isUnresponsive === false ? node : null
      return {
        ...row,
        facts: live?.facts ?? null,
        meters: live?.traffic ? meterRowsOf([live.traffic]) : [],
        ...chartsOf(view, view.nodeRateSeries(nodeId, chartSpanMs, chartPointCount)),
        seesCluster: view.seesCluster,
      }
    },
  }),
  metadata: get({
    input: { path: optional(text({ mayBeEmpty: true }), '/'), ...paging },
    handle: treeNodeAt,
  }),
}
