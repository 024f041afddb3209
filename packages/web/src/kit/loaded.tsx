import type { ComponentChildren, ComponentType, VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Answer } from '../api.ts'
import { listed } from '../format.ts'
import { Empty } from './layout.tsx'
import { Notice } from './state.tsx'

export const Loading = (): VNode => (
  <p class="loading" role="status">
    Asking the cluster…
  </p>
)

interface LoadedProps<T> {
  readonly answer: Answer<T>
  readonly children: (data: T) => ComponentChildren
}

/** Draws an answer of `useApi` or `useStream`, or the sentence that came in its place. */
export function Loaded<T>({ answer: { data, error }, children }: LoadedProps<T>): VNode {
  if (data === undefined) return error === undefined ? <Loading /> : <Empty title={error.message} />
  return (
    <>
      {/* The banner speaks for a server that does not answer at all. */}
      {error !== undefined && error.status !== 0 && (
        <Notice tone="warn">{`${error.message} What follows is the last answer.`}</Notice>
      )}
      {children(data)}
    </>
  )
}

/** Names the nodes that an answer did not wait for. */
export const Silent = ({ nodes }: { readonly nodes: readonly number[] }): VNode | null =>
  nodes.length === 0 ? null : (
    <Notice tone="warn">
      {nodes.length === 1
        ? `Node ${nodes[0]} does not answer, so what only it knows is missing.`
        : `Nodes ${listed(nodes)} do not answer, so what only they know is missing.`}
    </Notice>
  )

/** A component whose code is fetched when it is first drawn. */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): (props: Props) => VNode {
  let Component: ComponentType<Props> | undefined
  return function Lazy(props) {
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
        Its server does not answer, or has been upgraded since the page was opened.
      </Empty>
    )
  }
}
