import type { VNode } from 'preact'
import { type ResponseOf, useApi } from './api.ts'
import { formatTime } from './format.ts'
import { StatusLabel } from './kit/index.ts'
import { hrefWith } from './location.ts'
import { connectionLoss } from './session.ts'

/**
 * Returns links to the other nodes' consoles. Nodes know only their own listen ports, which are
 * unreachable behind a proxy or a container port mapping, so there are no links in that case.
 */
function otherConsoleLinks(consoles: ResponseOf<'consoles'>, currentNodeId: number | null) {
  const currentConsole = consoles.find(({ nodeId }) => nodeId === currentNodeId)
  if (currentConsole === undefined || String(currentConsole.port) !== location.port) return []
  return consoles
    .filter(other => other !== currentConsole)
    .map(({ nodeId, host, port }) => {
      const url = new URL(`/${hrefWith({})}`, location.href)
      if (host !== currentConsole.host) url.hostname = host.includes(':') ? `[${host}]` : host
      url.port = String(port)
      return { nodeId, url: url.href }
    })
}

export function ConnectionBanner({ nodeId }: { readonly nodeId: number | null }): VNode | null {
  const { data = [] } = useApi('consoles', nodeId === null ? null : {}, { pollIntervalMs: 30_000 })
  if (connectionLoss.value === null) return null
  const server = nodeId === null ? 'The console' : `Node ${nodeId}, which serves this page,`
  const others = otherConsoleLinks(data, nodeId)
  return (
    <div class="banner row" role="alert">
      <StatusLabel tone="bad">
        <b>{server} is not responding.</b>
      </StatusLabel>
      <span>
        Showing data from {formatTime(connectionLoss.value.sinceMs)}. Retrying automatically.
      </span>
      {nodeId !== null && (
        <span class="row end">
          {others.length === 0
            ? 'The console is also available on every other node.'
            : 'Open the console on'}
          {others.map(other => (
            <a class="button small" href={other.url}>
              node {other.nodeId}
            </a>
          ))}
        </span>
      )}
    </div>
  )
}
