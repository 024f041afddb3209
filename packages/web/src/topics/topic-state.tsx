import type { TopicRow } from '@trimaran/console/topics/rows'
import type { VNode } from 'preact'
import { StatusLabel } from '../kit/index.ts'

type Topic = Pick<TopicRow, 'state' | 'mirror'>

/** An interrupted cutover affects clients, although all replicas may be healthy. */
export const toneOf = ({ state, mirror }: Topic): TopicRow['state']['tone'] =>
  mirror?.cutover?.isRunning === false ? 'bad' : state.tone

/** The health of a topic's partitions, and why it is read-only if it is a mirror. */
export function TopicState({ topic }: { readonly topic: Topic }): VNode {
  const { state, mirror } = topic
  return (
    <StatusLabel tone={toneOf(topic)}>
      {mirror?.isReadOnly
        ? `${state.text}, ${mirror.cutover?.text ?? 'read-only mirror'}`
        : state.text}
    </StatusLabel>
  )
}
