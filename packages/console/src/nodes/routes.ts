import { integer, optional, paging, text } from '../input.ts'
import { Refusal } from '../refusal.ts'
import { get } from '../route.ts'
import { sightOf } from '../sight.ts'
import { chartPointCount, chartSpanMs, chartsOf, meterRowsOf } from '../traffic.ts'
import { treeNodeAt } from './metadata-tree.ts'
import { quorumOf } from './quorum.ts'
import { nodeRowsOf } from './rows.ts'

export const nodeRoutes = {
  nodes: get({
    input: {},
    async answer(visit) {
      const sight = await sightOf(visit)
      const { clusterId, seesCluster, sampledMs, curvesSinceMs } = sight
      return {
        rows: nodeRowsOf(sight),
        quorum: quorumOf(sight),
        clusterId,
        seesCluster,
        sampledMs,
        curvesSinceMs,
      }
    },
  }),
  node: get({
    input: { node: integer() },
    async answer(visit, { node: nodeId }) {
      const sight = await sightOf(visit)
      const row = nodeRowsOf(sight).find(each => each.nodeId === nodeId)
      if (row === undefined) throw new Refusal(404, `There is no node ${nodeId}.`)
      const node = sight.node(nodeId)
      const live = node?.isSilent === false ? node : null
      return {
        ...row,
        facts: live?.facts ?? null,
        meters: live?.traffic ? meterRowsOf([live.traffic]) : [],
        ...chartsOf(sight, sight.nodeCurves(nodeId, chartSpanMs, chartPointCount)),
        seesCluster: sight.seesCluster,
      }
    },
  }),
  metadata: get({
    input: { path: optional(text({ mayBeEmpty: true }), '/'), ...paging },
    answer: treeNodeAt,
  }),
}
