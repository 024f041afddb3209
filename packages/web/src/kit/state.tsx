import type { ComponentChildren, VNode } from 'preact'
import { asUserText } from './text.tsx'

/**
 * The severity of a status, which determines its color and icon. `good` is a teal circle, `plain` a
 * grey circle, `warn` (degraded) a triangle, and `bad` (clients are affected) a square.
 */
export type Tone = 'good' | 'plain' | 'warn' | 'bad'

interface ToneProps {
  readonly tone?: Tone | undefined
  readonly children: ComponentChildren
}

export const StatusIcon = ({ tone }: { readonly tone: Tone }): VNode => <i class={`sign ${tone}`} />

export const StatusLabel = ({ tone = 'good', children }: ToneProps): VNode => (
  <span class={`state ${tone}`}>
    <StatusIcon tone={tone} />
    <span>{asUserText(children)}</span>
  </span>
)

export const Tag = ({ tone = 'plain', children }: ToneProps): VNode => (
  <span class={`tag ${tone}`}>{asUserText(children)}</span>
)

/** A message on a colored background, such as a warning or an error. */
export const Notice = ({ tone = 'plain', children }: ToneProps): VNode => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
    <StatusIcon tone={tone} />
    <p>{asUserText(children)}</p>
  </div>
)
