/** Names the parts of the cluster that are unavailable, as the cause of a failed request. */
import { nodesWithVerb } from '@trimaran/diagnostics/findings/finding'
import { loadAuthorizedView } from './authorized-view.ts'
import { isOutage, toHttpError } from './http-error.ts'
import { getAuthorizedQuorum } from './nodes/quorum.ts'
import type { RequestContext } from './route.ts'

/** A timeout names the node that forwarded the request, which is rarely the one that has failed. */
export async function describeOutage(context: RequestContext): Promise<string[]> {
  try {
    const view = await loadAuthorizedView(context, [])
    const nodes = view.unresponsiveNodes
    return [
      ...(nodes.length > 0 ? [`${nodesWithVerb(nodes, 'is', 'are')} not responding.`] : []),
      ...(getAuthorizedQuorum(view)?.leaderId === null ? ['The quorum has no leader.'] : []),
    ]
  } catch (error) {
    if (isOutage(error)) return ['The cluster is not responding.']
    const rejection = toHttpError(error)
    if (rejection === null) throw error
    return [`The state of the nodes is unknown: ${rejection.message}`]
  }
}
