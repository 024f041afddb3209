import type { ComponentChildren, VNode } from 'preact'
import { safe } from './text.tsx'

/**
 * `good` is a teal circle, `plain` a grey circle, `warn` (degraded) a triangle, and `bad` (clients
 * are affected) a square.
 */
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

/** A message on a colored background, such as a warning or an error. */
export const Notice = ({ tone = 'plain', children }: Toned): VNode => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
    <Sign tone={tone} />
    <p>{safe(children)}</p>
  </div>
)
