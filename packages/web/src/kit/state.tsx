import type { ComponentChildren, VNode } from 'preact'
import { safe } from './text.tsx'

/** `good` is a teal circle, `plain` a grey one, `warn` (fragile) a triangle, and `bad` (clients are hurt) a square. */
export type Tone = 'good' | 'plain' | 'warn' | 'bad'

interface Toned {
  readonly tone?: Tone | undefined
  readonly children: ComponentChildren
}

export const Sign = ({ tone }: { readonly tone: Tone }): VNode => <i class={`sign ${tone}`} />

export const State = ({ tone = 'good', children }: Toned): VNode => (
  <span class={`state ${tone}`}>
    <Sign tone={tone} />
    <span>{safe(children)}</span>
  </span>
)

export const Tag = ({ tone = 'plain', children }: Toned): VNode => (
  <span class={`tag ${tone}`}>{safe(children)}</span>
)

/** A sentence on a coloured ground: a warning, an error, or the nodes that were silent. */
export const Notice = ({ tone = 'plain', children }: Toned): VNode => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
    <Sign tone={tone} />
    <p>{safe(children)}</p>
  </div>
)
