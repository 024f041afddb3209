import type { ComponentChildren, VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import { Command } from './controls.tsx'
import { classes, asUserText, escapeInvisible } from './text.tsx'

/** Sets the title of the browser tab. */
export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${escapeInvisible(title)} · Trimaran`
  }, [title])
}

interface TitleProps {
  readonly name: string
  /** The breadcrumb to the parent list, such as `Topics /`. */
  readonly parent?: { readonly label: string; readonly href: string }
  readonly note?: ComponentChildren
  /** Buttons, at the right. */
  readonly children?: ComponentChildren
}

/** The header of a screen, which contains its only `h1`. */
export function Title({ name, parent, note, children }: TitleProps): VNode {
  useTitle(name)
  return (
    <div class="title">
      <h1>
        {parent && <a href={parent.href}>{parent.label} /</a>} {asUserText(name)}
      </h1>
      {note && <span class="soft">{asUserText(note)}</span>}
      {children && <div class="row end">{children}</div>}
    </div>
  )
}

interface CardProps {
  readonly title?: ComponentChildren
  /** Secondary text after the title. */
  readonly note?: ComponentChildren
  /** Tags after the title. */
  readonly tags?: ComponentChildren
  /** A link or controls, at the right of the title. */
  readonly end?: ComponentChildren
  readonly foot?: ComponentChildren
  /** Adds padding around the children. Tables have their own. */
  readonly padded?: boolean
  readonly class?: string | undefined
  readonly children?: ComponentChildren
}

export function Card({
  title,
  note,
  tags,
  end,
  foot,
  padded,
  children,
  ...rest
}: CardProps): VNode {
  return (
    <section class={classes('card', rest.class)}>
      {(title || end) && (
        <div class="head">
          {title && <h2>{asUserText(title)}</h2>}
          {tags}
          {note && <small>{asUserText(note)}</small>}
          {end && <div class="row end">{end}</div>}
        </div>
      )}
      {padded ? <div class="body stack">{children}</div> : children}
      {foot && <div class="foot note">{asUserText(foot)}</div>}
    </section>
  )
}

export interface Tab {
  readonly id: string
  readonly label: ComponentChildren
  readonly href: string
}

interface TabsProps {
  readonly label: string
  readonly tabs: readonly Tab[]
  /** The `id` of the tab that is shown. */
  readonly current: string | undefined
}

export const Tabs = ({ label, tabs, current }: TabsProps): VNode => (
  <nav class="tabs" aria-label={label}>
    {tabs.map(tab => (
      <a key={tab.id} href={tab.href} aria-current={tab.id === current ? 'page' : undefined}>
        {tab.label}
      </a>
    ))}
  </nav>
)

/** A label and its value. A pair whose value is null, undefined or false is left out. */
export type LabeledValue = readonly [label: string, value: ComponentChildren]

const withValues = (facts: readonly LabeledValue[]): LabeledValue[] =>
  facts.filter(([, value]) => value !== null && value !== undefined && value !== false)

/** A list of labels with their values alongside. */
export const DescriptionList = ({ facts }: { readonly facts: readonly LabeledValue[] }): VNode => (
  <dl class="facts">
    {withValues(facts).flatMap(([label, value]) => [
      <dt>{asUserText(label)}</dt>,
      <dd>{asUserText(value)}</dd>,
    ])}
  </dl>
)

/** A row of figures, each under its label. */
export const StatRow = ({ facts }: { readonly facts: readonly LabeledValue[] }): VNode => (
  <dl class="numbers">
    {withValues(facts).map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{asUserText(value)}</dd>
      </div>
    ))}
  </dl>
)

interface EmptyProps {
  /** What is missing: `No topics yet`. */
  readonly title: string
  /** Why, and what to do next. */
  readonly children?: ComponentChildren
  readonly action?: ComponentChildren
  readonly command?: string | undefined
}

export const Empty = ({ title, children, action, command }: EmptyProps): VNode => (
  <div class="empty">
    <b>{asUserText(title)}</b>
    {children && <p>{asUserText(children)}</p>}
    {action}
    {command && <Command>{command}</Command>}
  </div>
)

interface LegendProps {
  readonly lead?: string
  /**
   * Pairs of a CSS class from style/6-drawings.css (`leads`, `follows`, `absent`, …) and the label
   * for that color.
   */
  readonly keys: readonly (readonly [paint: string, meaning: string])[]
}

export const Legend = ({ lead, keys }: LegendProps): VNode => (
  <ul class="keys">
    {lead && <li>{lead}</li>}
    {keys.map(([paint, meaning]) => (
      <li key={paint}>
        <svg width="10" height="10" aria-hidden="true">
          <rect class={paint} x=".5" y=".5" width="9" height="9" rx="2" />
        </svg>
        {meaning}
      </li>
    ))}
  </ul>
)
