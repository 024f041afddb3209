import type { BusyNode } from '@trimaran/console/authorized-view'
import type { ComponentChildren, ComponentType, VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { QueryState } from '../api.ts'
import { formatTime, joinWithAnd, withPeriod } from '../format.ts'
import { Empty } from './layout.tsx'
import { Notice } from './state.tsx'

export const Loading = (): VNode => (
  <p class="loading" role="status">
    Loading…
  </p>
)

interface LoadedProps<T> {
  readonly query: QueryState<T>
  readonly children: (data: T) => ComponentChildren
}

/** Renders the result of `useApi` or `useStream`, including the loading and error states. */
export function Loaded<T>({ query, children }: LoadedProps<T>): VNode {
  const { data, error, outdatedSinceMs } = query
  if (data === undefined) return error === undefined ? <Loading /> : <Empty title={error.message} />
  return (
    <>
      {/* Status 0 (no response) is already reported by the connection banner. */}
      {error !== undefined && error.status !== 0 && (
        <Notice tone="warn">{`${withPeriod(error.message)} Showing the last successful response.`}</Notice>
      )}
      {outdatedSinceMs !== undefined && (
        <Notice tone="warn">
          {`Still waiting for an update. This data is from ${formatTime(outdatedSinceMs)}.`}
        </Notice>
      )}
      {children(data)}
    </>
  )
}

/** Warns that a response lacks the data of unresponsive nodes. */
export const UnresponsiveNotice = ({
  nodes,
}: {
  readonly nodes: readonly number[]
}): VNode | null =>
  nodes.length === 0 ? null : (
    <Notice tone="warn">
      {nodes.length === 1
        ? `Node ${nodes[0]} is not responding, so its data is missing.`
        : `Nodes ${joinWithAnd(nodes)} are not responding, so their data is missing.`}
    </Notice>
  )

const describeBusyNode = ({ nodeId, sampledMs }: BusyNode): string =>
  sampledMs === null
    ? `Node ${nodeId} is busy, so its statistics are missing.`
    : `Node ${nodeId} is busy, so its statistics are from ${formatTime(sampledMs)}.`

export const BusyNotice = ({ nodes }: { readonly nodes: readonly BusyNode[] }): VNode | null =>
  nodes.length === 0 ? null : <Notice>{nodes.map(describeBusyNode).join(' ')}</Notice>

/**
 * Wraps a component whose code is fetched on first render. `preload` fetches it earlier, while the
 * caller waits for a response that the component needs.
 */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ((props: Props) => VNode) & { readonly preload: () => void } {
  let Component: ComponentType<Props> | undefined
  const preload = (): void =>
    void load().then(
      loaded => (Component = loaded),
      () => {
        // The first render calls `load` again, and shows the failure.
      },
    )
  function Lazy(props: Props): VNode {
    const [outcome, setOutcome] = useState<'loaded' | 'failed' | null>(null)
    useEffect(() => {
      if (Component !== undefined && outcome !== null) return
      load().then(
        loaded => {
          Component = loaded
          setOutcome('loaded')
        },
        () => setOutcome('failed'),
      )
    }, [])
    if (Component !== undefined) return <Component {...props} />
    if (outcome !== 'failed') return <Loading />
    return (
      <Empty
        title="This screen could not be loaded"
        action={<button onClick={() => location.reload()}>Reload</button>}
      >
        The console server is not responding, or was upgraded after this page was opened.
      </Empty>
    )
  }
  return Object.assign(Lazy, { preload })
}
