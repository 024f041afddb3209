/** Filtering and pagination for the group, client, reassignment and access lists. */
import type { VNode } from 'preact'
import { useDebounced } from './api.ts'
import { SearchBox, Pager } from './kit/index.ts'
import { setQuery, useQuery } from './location.ts'

const limit = 100

/** Stores the filter and the page in the URL. */
export function usePaged() {
  const [typed] = useQuery('search', '')
  const [from] = useQuery('from', '0')
  const search = useDebounced(typed)
  const offset = /^\d{1,9}$/.test(from) ? Number(from) : 0
  return {
    search,
    page: { offset, limit },
    filter: (label: string): VNode => (
      <SearchBox
        label={label}
        value={typed}
        onChange={text => setQuery({ search: text, from: null })}
      />
    ),
    pager: (total: number): VNode => (
      <Pager
        offset={offset}
        limit={limit}
        total={total}
        onChange={next => setQuery({ from: next || null })}
      />
    ),
  }
}
