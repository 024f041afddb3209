/** Names the parts of the cluster that are unavailable, as the cause of a failed request. */
import { formatNodeList, capitalizeFirst } from '@trimaran/diagnostics/format'
import { loadAuthorizedView } from './authorized-view.ts'
import { isOutage, toHttpError } from './http-error.ts'
import { getAuthorizedQuorum } from './nodes/quorum.ts'
import type { RequestContext } from './route.ts'

/** A timeout names the node that forwarded the request, which is rarely the one that has failed. */
export async function describeOutage(context: RequestContext): Promise<string[]> {
  try {
    const view = await loadAuthorizedView(context, [])
    const nodes = view.unresponsiveNodes
    const verb = nodes.length === 1 ? 'is' : 'are'
    return [
      ...(nodes.length > 0
        ? [`${capitalizeFirst(formatNodeList(nodes))} ${verb} not responding.`]
        : []),
      ...(getAuthorizedQuorum(view)?.leaderId === null ? ['The quorum has no leader.'] : []),
    ]
  } catch (error) {
    if (isOutage(error)) return ['The cluster is not responding.']
    const rejection = toHttpError(error)
    if (rejection === null) throw error
    return [`The state of the nodes is unknown: ${rejection.message}`]
  }
}
