import { parseQuantity } from '@trimaran/common/quantity'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { formatTimeZone } from '../format.ts'
import { problemHint } from '../inputs.tsx'
import { Checkbox, SegmentedControl, Menu, Select } from '../kit/index.ts'
import { setQuery } from '../location.ts'
import { type SearchOptions, localTime, startPositionOptions } from './search-options.ts'

/** Changes search options in the URL. */
type Apply = typeof setQuery

const filterToken =
  /("(?:[^"\\]|\\.)*"?|'[^']*'?|\b(?:and|or|not|contains|exists)\b|\b(?:value|key|headers)\.|[=!<>()]+|(?<![\w.-])-?\d[\d.]*(?![\w-]))/i

const tokenClassOf = (token: string): string =>
  /^["']/.test(token) ? '' : /^-?\d/.test(token) ? 'sea' : 'soft'

/** A filter input with syntax highlighting: its text is transparent, over a colored copy. */
function FilterBox({
  text,
  onInput,
  onSubmit,
}: {
  readonly text: string
  readonly onInput: (text: string) => void
  readonly onSubmit: () => void
}): VNode {
  const highlights = useRef<HTMLElement>(null)
  return (
    <form
      class="query"
      role="search"
      onSubmit={event => {
        event.preventDefault()
        onSubmit()
      }}
    >
      <svg width="14" height="14" aria-hidden="true">
        <path class="ring" d="M9.2 9.2a4.5 4.5 0 1 0-6.4-6.4a4.5 4.5 0 0 0 6.4 6.4l4.3 4.3" />
      </svg>
      <code ref={highlights} aria-hidden="true">
        {text
          .split(filterToken)
          .map((part, at) =>
            at % 2 === 0 ? part : <span class={tokenClassOf(part)}>{part}</span>,
          )}
      </code>
      <input
        aria-label="Filter"
        placeholder={'Any text, or value.status = "declined" and value.total > 500'}
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        enterkeyhint="search"
        value={text}
        onInput={event => onInput(event.currentTarget.value)}
        onScroll={event => highlights.current?.scrollTo(event.currentTarget.scrollLeft, 0)}
      />
    </form>
  )
}

/** Topics with more partitions get a text field instead of checkboxes. */
const checksMax = 64

function Partitions({
  count,
  chosen,
  apply,
}: {
  readonly count: number
  readonly chosen: SearchOptions['partitions']
  readonly apply: Apply
}): VNode {
  if (count > checksMax)
    return (
      <input
        size={16}
        aria-label="Partitions"
        placeholder={`Partitions: all ${count}`}
        value={chosen?.join(', ') ?? ''}
        onChange={event =>
          apply({ partitions: event.currentTarget.value.match(/\d+/g)?.join(',') })
        }
      />
    )
  const toggle = (partition: number, isOn: boolean): void => {
    const others = chosen?.filter(each => each !== partition) ?? []
    const next = isOn ? [...others, partition].sort((a, b) => a - b) : others
    apply({ partitions: next.join(',') })
  }
  const selectionText =
    chosen === undefined
      ? 'all'
      : chosen.length > 3
        ? `${chosen.length} of ${count}`
        : chosen.join(', ')
  return (
    <Menu
      label={
        <>
          <span class="soft">Partitions</span> {selectionText}
        </>
      }
    >
      <button type="button" onClick={() => apply({ partitions: null })}>
        All
      </button>
      {Array.from({ length: count }, (_, partition) => (
        <Checkbox
          checked={chosen?.includes(partition) ?? false}
          onChange={isOn => toggle(partition, isOn)}
        >
          {String(partition)}
        </Checkbox>
      ))}
    </Menu>
  )
}

/** The URL holds an offset of up to 15 digits. */
const startOffset = { label: 'Start offset', unit: 'count', min: 0, max: 10 ** 15 - 1 } as const

function StartOffset({
  start,
  apply,
}: Pick<SearchOptions, 'start'> & { readonly apply: Apply }): VNode {
  const [invalid, setInvalid] = useState<{ text: string; problem: string } | null>(null)
  useEffect(() => setInvalid(null), [start])
  const submit = (text: string): void => {
    const { value, problem } = text.trim() === '' ? {} : parseQuantity(text, startOffset)
    setInvalid(problem === undefined ? null : { text, problem })
    if (problem === undefined) apply({ start: value })
  }
  return (
    <>
      <input
        inputMode="numeric"
        size={10}
        aria-label={startOffset.label}
        aria-invalid={invalid !== null}
        placeholder="0"
        value={invalid?.text ?? start ?? ''}
        onChange={event => submit(event.currentTarget.value)}
      />
      {problemHint(invalid?.problem)}
    </>
  )
}

function Start({ from, start, apply }: SearchOptions & { readonly apply: Apply }): VNode {
  const selectStart = (id: string): void =>
    apply({
      from: id === 'newest' ? null : id,
      start: id === 'time' ? Date.now() - 3_600_000 : null,
    })
  return (
    <>
      <Select<string>
        label="From"
        value={from}
        options={startPositionOptions}
        onChange={selectStart}
      />
      {from === 'time' && (
        <input
          type="datetime-local"
          step="1"
          aria-label="Start time"
          value={start === undefined ? '' : localTime(start)}
          onChange={({ currentTarget: { value } }) =>
            Date.parse(value) >= 0 && apply({ start: Date.parse(value) })
          }
        />
      )}
      {from === 'time' && <small>{formatTimeZone()}</small>}
      {from === 'offset' && <StartOffset start={start} apply={apply} />}
    </>
  )
}

interface ToolbarProps {
  readonly searchOptions: SearchOptions
  readonly partitionCount: number
  /** Repeats the search when Enter is pressed and the filter is unchanged. */
  readonly onRepeat: () => void
  /** Renders the Export menu, given the filter as it is currently typed. */
  readonly children: (filter: string) => VNode
}

export function Toolbar({
  searchOptions,
  partitionCount,
  onRepeat,
  children,
}: ToolbarProps): VNode {
  const { filter, isFollowing } = searchOptions
  const [text, setText] = useState(filter)
  useEffect(() => setText(filter), [filter])
  const isEdited = text !== filter
  // Every control also applies the typed filter, so that the list matches what the toolbar shows.
  const apply: Apply = changes =>
    setQuery({ ...changes, ...(isEdited && { filter: text, at: null }) })
  const submit = (): void => (isEdited ? apply({}) : onRepeat())
  const selectMode = (follows: boolean): void => {
    if (follows !== isFollowing) {
      apply({ mode: follows ? 'follow' : null })
      // The other mode has its own toolbar, so the focused button is about to be replaced.
      requestAnimationFrame(() =>
        document.querySelector<HTMLElement>('[aria-label=Mode] [aria-pressed=true]')?.focus(),
      )
    }
    // Restarting an unchanged tail would discard its rows.
    else if (isEdited || !follows) submit()
  }
  return (
    <div class="row">
      <FilterBox text={text} onInput={setText} onSubmit={submit} />
      {!isFollowing && <Start {...searchOptions} apply={apply} />}
      {partitionCount > 1 && (
        <Partitions count={partitionCount} chosen={searchOptions.partitions} apply={apply} />
      )}
      <Select
        label="Aborted"
        value={searchOptions.committed}
        options={[
          [false, 'shown'],
          [true, 'hidden'],
        ]}
        onChange={isHidden => apply({ aborted: isHidden ? 'hidden' : null })}
      />
      <SegmentedControl
        label="Mode"
        value={isFollowing}
        options={[
          [false, 'Search'],
          [true, 'Follow'],
        ]}
        onChange={selectMode}
      />
      {/* Applying the filter would restart a tail, and discard the range that is to be exported. */}
      <div onClick={() => isEdited && !isFollowing && apply({})}>{children(text)}</div>
    </div>
  )
}
