import type { ComponentChildren, VNode } from 'preact'
import { formatTime, type Precision } from '../format.ts'

/** Control characters, bidirectional overrides and invisible characters. */
const invisibleCharacters =
  /([\p{Cc}\u061c\u200b\u200e\u200f\u2028\u2029\u202a-\u202e\u2060\u2066-\u2069\ufeff])/u

const formatCodePoint = (character: string): string =>
  `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`

/** Like `UserText`, for contexts that accept only strings: titles, options and SVG text. */
export const escapeInvisible = (text: string): string =>
  text
    .split(invisibleCharacters)
    .map((part, index) => (index % 2 === 0 ? part : formatCodePoint(part)))
    .join('')

interface UserTextProps {
  readonly children: string
  /** Preserves line breaks and tabs, for use in a `pre`. */
  readonly keepsLines?: boolean
}

/**
 * Renders untrusted text such as a name, key or value. Control characters are escaped, and the text
 * cannot change the direction of its surroundings.
 */
export function UserText({ children, keepsLines = false }: UserTextProps): VNode {
  const parts = children
    .split(invisibleCharacters)
    .map((part, index) =>
      index % 2 === 0 || (keepsLines && '\n\t'.includes(part)) ? (
        part
      ) : (
        <span class="control">{formatCodePoint(part)}</span>
      ),
    )
  return <bdi dir="ltr">{parts}</bdi>
}

/**
 * Wraps a string in `UserText`. The components pass every string that they are given through this.
 */
export const asUserText = (content: ComponentChildren): ComponentChildren =>
  typeof content === 'string' ? <UserText>{content}</UserText> : content

export const Time = (props: { readonly ms: number; readonly precision?: Precision }): VNode => (
  <time title={new Date(props.ms).toJSON() ?? undefined}>
    {formatTime(props.ms, props.precision)}
  </time>
)

export const classes = (...names: readonly (string | false | null | undefined)[]): string =>
  names.filter(Boolean).join(' ')
