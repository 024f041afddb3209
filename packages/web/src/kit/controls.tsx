import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { classes, asUserText, UserText, escapeInvisible } from './text.tsx'

/**
 * The Clipboard API requires a secure context (HTTPS or loopback), so plain HTTP falls back to
 * `execCommand`.
 */
async function copy(text: string): Promise<void> {
  if (isSecureContext) return navigator.clipboard.writeText(text)
  const onCopy = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text)
    event.preventDefault()
  }
  document.addEventListener('copy', onCopy, { once: true })
  const hasCopied = document.execCommand('copy')
  document.removeEventListener('copy', onCopy)
  if (!hasCopied) throw new Error('The browser denied clipboard access.')
}

interface CopyProps {
  readonly text: string
  readonly class?: string
  readonly children?: string
}

export function CopyButton({
  text,
  children = 'Copy',
  class: className = 'small',
}: CopyProps): VNode {
  const [feedback, setFeedback] = useState<string | null>(null)
  useEffect(() => {
    if (feedback === null) return undefined
    const timer = setTimeout(() => setFeedback(null), 1500)
    return () => clearTimeout(timer)
  }, [feedback])
  const onClick = (): void =>
    void copy(text).then(
      () => setFeedback('Copied'),
      () => setFeedback('Copy failed'),
    )
  return (
    <button type="button" class={className} aria-live="polite" onClick={onClick}>
      {feedback ?? children}
    </button>
  )
}

/** Copies the current URL, or one built with `href`. */
export const CopyLink = ({ to = location.hash }: { readonly to?: string }): VNode => (
  <CopyButton text={new URL(to, location.href).href} class="plain">
    Copy link
  </CopyButton>
)

/** Matches command-line options, which a browser would otherwise wrap between their dashes. */
const option = /(?<= )(--?[a-z][a-z-]{0,24})(?= |$)/

export const Command = ({ children }: { readonly children: string }): VNode => (
  <div class="command">
    <code>
      {children
        .split(option)
        .map((part, index) =>
          index % 2 === 0 ? (
            <UserText keepsLines>{part}</UserText>
          ) : (
            <span class="option">{part}</span>
          ),
        )}
    </code>
    <CopyButton text={children} />
  </div>
)

interface OneOf<T> {
  readonly label: string
  readonly value: T
  readonly options: readonly (readonly [value: T, label: string])[]
  readonly onChange: (value: T) => void
}

/** A segmented control. The label is for screen readers. */
export const SegmentedControl = <T,>({ label, value, options, onChange }: OneOf<T>): VNode => (
  <div class="choice" role="group" aria-label={label}>
    {options.map(([each, text]) => (
      <button key={text} type="button" aria-pressed={each === value} onClick={() => onChange(each)}>
        {asUserText(text)}
      </button>
    ))}
  </div>
)

/** A native select, styled as a button such as `From last 3 h ▾`. */
export function Select<T>({ label, value, options, onChange }: OneOf<T>): VNode {
  const at = options.findIndex(([each]) => each === value)
  const choose = (index: number): void => {
    const option = options[index]
    if (option !== undefined) onChange(option[0])
  }
  return (
    <div class="select">
      <span aria-hidden="true">{label}</span>
      <b aria-hidden="true">{asUserText(options[at]?.[1] ?? String(value))}</b>
      <select aria-label={label} onChange={event => choose(event.currentTarget.selectedIndex)}>
        {options.map(([, text], index) => (
          <option selected={index === at}>{escapeInvisible(text)}</option>
        ))}
      </select>
    </div>
  )
}

interface FieldProps {
  readonly label: string
  readonly hint?: ComponentChildren
  /**
   * One `input`, `select` or `textarea`. Put fields into `<div class="fields">` to have them side
   * by side.
   */
  readonly children: ComponentChildren
}

export const Field = ({ label, hint, children }: FieldProps): VNode => (
  <div class="field">
    <label class="field">
      <span>{asUserText(label)}</span>
      {children}
    </label>
    {hint && <small>{asUserText(hint)}</small>}
  </div>
)

interface CheckProps {
  readonly checked: boolean
  readonly onChange: (checked: boolean) => void
  readonly children: ComponentChildren
}

export const Checkbox = ({ checked, onChange, children }: CheckProps): VNode => (
  <label class="check">
    <input
      type="checkbox"
      checked={checked}
      onChange={event => onChange(event.currentTarget.checked)}
    />
    {asUserText(children)}
  </label>
)

interface FilterProps {
  readonly label: string
  readonly value: string
  readonly onChange: (value: string) => void
}

/** A search box that filters a list. */
export const SearchBox = ({ label, value, onChange }: FilterProps): VNode => (
  <input
    type="search"
    aria-label={label}
    placeholder={label}
    spellcheck={false}
    value={value}
    onInput={event => onChange(event.currentTarget.value)}
  />
)

interface MenuProps {
  readonly label: ComponentChildren
  readonly class?: string
  /** Buttons and links, which close the menu, or `Checkbox`es, which do not. */
  readonly children: ComponentChildren
}

export function Menu({ label, children, class: className }: MenuProps): VNode {
  const id = useId()
  const button = useRef<HTMLButtonElement>(null)
  const positionMenu = ({ style }: HTMLElement): void => {
    const box = button.current?.getBoundingClientRect()
    if (box === undefined) return
    const { clientWidth, clientHeight } = document.documentElement
    const isLow = box.top > clientHeight * 0.6
    const isLeft = box.right < 220
    style.top = isLow ? '' : `${box.bottom + 4}px`
    style.bottom = isLow ? `${clientHeight - box.top + 4}px` : ''
    style.left = isLeft ? `${box.left}px` : ''
    style.right = isLeft ? '' : `${clientWidth - box.right}px`
  }
  return (
    <>
      <button ref={button} type="button" class={classes('opens', className)} popovertarget={id}>
        {label}
      </button>
      <div
        id={id}
        class="menu"
        popover="auto"
        onBeforeToggle={event => positionMenu(event.currentTarget)}
        // An open menu would cover the controls that Tab reaches next.
        onKeyDown={({ key, currentTarget: menu }) => {
          if (key === 'Tab')
            setTimeout(() => menu.matches(':focus-within') || menu.togglePopover(false))
        }}
        // The menu closes before its item opens a dialog, which later restores the current focus.
        onClickCapture={({ target, currentTarget }) => {
          if ((target as Element).closest('button, a') === null) return
          currentTarget.hidePopover()
          button.current?.focus()
        }}
      >
        {children}
      </div>
    </>
  )
}
