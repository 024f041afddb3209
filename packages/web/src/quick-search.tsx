/** The Ctrl-K dialog, which jumps to a screen, topic, group, node or schema by partial name. */
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useApi, useDebounced } from './api.ts'
import { formatNumber } from './format.ts'
import { Dialog, UserText } from './kit/index.ts'
import { navigateTo, href } from './location.ts'
import { sections } from './screens.ts'

const sectionByKind = { topic: 'topics', group: 'groups', node: 'nodes' }
const subjectsMax = 10

/** Tabs that users look for by name, but that the navigation bar does not show. */
const tabs = [
  ['ACLs', href(['access'])],
  ['Users', href(['access', 'users'])],
  ['Quotas', href(['access', 'quotas'])],
  ['Client rates', href(['clients', 'rates'])],
  ['Transactions', href(['clients', 'transactions'])],
  ['Cluster-wide settings', href(['nodes'], { tab: 'settings' })],
] as const

function useSearchResults(searchText: string) {
  const search = useDebounced(searchText, 120)
  const { data, error } = useApi(
    'names',
    { search },
    { pollIntervalMs: null, keepsPreviousData: true },
  )
  // Subjects have their own request, so that a slow registry does not delay the other names.
  const schemas = useApi('schemas', search === '' ? null : { search, limit: subjectsMax }, {
    pollIntervalMs: null,
  })
  const subjects = schemas.data?.rows ?? []
  const results = [
    ...sections.map(([path, label]) => ({ label, kind: 'screen', to: href([path]) })),
    ...(data?.names ?? []).map(({ kind, name }) => ({
      label: kind === 'node' ? `Node ${name}` : name,
      kind,
      to: href([sectionByKind[kind], name]),
    })),
    ...(searchText === '' ? [] : tabs).map(([label, to]) => ({ label, kind: 'screen', to })),
    ...subjects.map(({ subject }) => ({
      label: subject,
      kind: 'schema',
      to: href(['schemas', subject]),
    })),
  ].filter(({ label }) => label.toLowerCase().includes(searchText))
  const isExactName = ({ label, kind }: (typeof results)[number]): boolean =>
    kind !== 'screen' && label.toLowerCase() === searchText
  results.sort((a, b) => Number(isExactName(b)) - Number(isExactName(a)))
  const hasNames = data?.search === searchText || error !== undefined
  const hasSubjects = search === '' || (schemas.data ?? schemas.error) !== undefined
  const isCurrent = hasNames && (hasSubjects || results.length > 0)
  const total = (data?.total ?? 0) + (schemas.data?.total ?? 0)
  const more = isCurrent ? total - (data?.names.length ?? 0) - subjects.length : 0
  let note = '↑ ↓ to select, Enter to open'
  if (more > 0) note = `${formatNumber(more)} more. Keep typing to narrow the results.`
  if (results.length === 0 && isCurrent) note = 'No matches among the resources visible to you.'
  // A user who may not read schemas simply finds none.
  const schemaError = (schemas.error?.status ?? 0) >= 500 ? schemas.error : undefined
  return { results, isCurrent, note: (error ?? schemaError)?.message ?? note }
}

function Finder({ onClose }: { readonly onClose: () => void }): VNode {
  const [text, setText] = useState('')
  const [selectedIndex, setSelectedIndex] = useState(0)
  const [isEnterPressed, setEnterPressed] = useState(false)
  const searchText = text.trim().toLowerCase()
  const { results, isCurrent, note } = useSearchResults(searchText)
  const activeIndex = Math.min(selectedIndex, results.length - 1)
  const navigate = (index: number): void => {
    const found = results[index]
    if (found === undefined) return
    onClose()
    navigateTo(found.to)
  }
  // Enter may be pressed before the results arrive. Wait for them, since they can rank first.
  useEffect(() => {
    const isScreenChosen = results[activeIndex]?.kind === 'screen' && (activeIndex > 0 || !text)
    if (!isEnterPressed || !(isCurrent || isScreenChosen)) return
    setEnterPressed(false)
    navigate(activeIndex)
  }, [isEnterPressed, isCurrent])
  useEffect(
    () => document.getElementById(`place-${activeIndex}`)?.scrollIntoView({ block: 'nearest' }),
    [activeIndex],
  )
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key]
    if (step === undefined || event.isComposing) return
    event.preventDefault()
    if (step === 0) setEnterPressed(true)
    else if (results.length > 0)
      setSelectedIndex((activeIndex + step + results.length) % results.length)
  }
  return (
    <Dialog title="Go to anything" class="finder" hidesTitle onClose={onClose}>
      <input
        role="combobox"
        aria-label="Topic, group, node, schema or screen"
        placeholder="Topic, group, node, schema or screen"
        aria-expanded={results.length > 0}
        aria-controls="places"
        aria-activedescendant={activeIndex < 0 ? undefined : `place-${activeIndex}`}
        autocomplete="off"
        spellcheck={false}
        maxLength={500}
        value={text}
        onKeyDown={onKeyDown}
        onInput={event => {
          setText(event.currentTarget.value)
          setSelectedIndex(0)
        }}
      />
      <ul id="places" role="listbox" aria-label="Results" hidden={results.length === 0}>
        {results.map(({ label, kind }, index) => (
          <li
            id={`place-${index}`}
            role="option"
            aria-selected={index === activeIndex}
            onClick={() => navigate(index)}
            onPointerMove={() => setSelectedIndex(index)}
          >
            <UserText>{label.slice(0, 200)}</UserText>
            <small>{kind}</small>
          </li>
        ))}
      </ul>
      <p class="foot note" role="status">
        {note}
      </p>
    </Dialog>
  )
}

export function FindButton(): VNode {
  const [isOpen, setOpen] = useState(false)
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey)) return
      event.preventDefault()
      setOpen(true)
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [])
  return (
    <>
      <button class="find" aria-keyshortcuts="Control+K Meta+K" onClick={() => setOpen(true)}>
        <svg width="14" height="14" aria-hidden="true">
          <path class="ring" d="M10.5 6a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0M9.5 9.5l4 4" />
        </svg>
        <span>Go to anything</span>
        <kbd>{navigator.platform.startsWith('Mac') ? '⌘ K' : 'Ctrl K'}</kbd>
      </button>
      {isOpen && <Finder onClose={() => setOpen(false)} />}
    </>
  )
}
