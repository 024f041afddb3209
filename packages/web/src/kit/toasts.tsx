import { signal } from '@preact/signals'
import type { VNode } from 'preact'
import { Notice, type Tone } from './state.tsx'

const displayMs = 8000
const toastsMax = 3

const toasts = signal<readonly { readonly sentence: string; readonly tone: Tone }[]>([])

/** Shows a notification for a few seconds. It survives navigation to another screen. */
export function toast(sentence: string, tone: Tone = 'good'): void {
  const added = { sentence, tone }
  toasts.value = [...toasts.value, added].slice(-toastsMax)
  setTimeout(() => (toasts.value = toasts.value.filter(each => each !== added)), displayMs)
}

export const Toasts = (): VNode => (
  <div class="toasts" role="status">
    {toasts.value.map(({ sentence, tone }) => (
      <Notice tone={tone}>{sentence}</Notice>
    ))}
  </div>
)
