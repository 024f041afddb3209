/** The Records tab of a topic page. */
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { formatSize, formatTimeZone } from '../format.ts'
import { Card, Empty, Loading, DialogButton } from '../kit/index.ts'
import { currentLocation } from '../location.ts'
import {
  type Search,
  type SearchOptions,
  parseSearchOptions,
  buildSearch,
} from './search-options.ts'
import { Detail } from './detail.tsx'
import { Produce, recordChanges } from './dialogs.tsx'
import { FollowExport, SearchExport } from './export.tsx'
import { List, recordKeyOf } from './list.tsx'
import { type SearchResults, type RecordList, useTail, useSearch } from './use-records.ts'
import { FollowSummary, SearchSummary } from './summary.tsx'
import { Toolbar } from './toolbar.tsx'

interface RecordsProps {
  readonly topic: string
  readonly partitionCount: number
  readonly whyNotProduce?: string | null
}

type ModeProps = RecordsProps & { readonly searchOptions: SearchOptions }

interface PanesProps {
  readonly topic: string
  readonly listed: RecordList
  /** The record to show if the URL does not select one. */
  readonly first?: string | undefined
  readonly empty: ComponentChildren
  readonly children: ComponentChildren
}

function Panes({ topic, listed, first, empty, children }: PanesProps): VNode {
  const at = /^\d+-\d+$/.exec(currentLocation.value.query.get('at') ?? '')?.[0] ?? first
  return (
    <div class={at === undefined ? 'stack' : 'split'}>
      <Card
        class="records"
        foot={`Times are in ${formatTimeZone()}. Browsing does not join a consumer group or commit offsets.`}
      >
        {children}
        <List
          listed={listed}
          chosen={at}
          empty={listed.error ? <Empty title={listed.error.message} /> : empty}
        />
      </Card>
      {at !== undefined && <Detail topic={topic} at={at} highlights={listed.columns} />}
    </div>
  )
}

function NoRecords({
  topic,
  whyNotProduce,
  results,
  searchOptions,
}: ModeProps & { readonly results: SearchResults }): VNode | null {
  if (results.isRunning) return results.coverage === undefined ? <Loading /> : null
  if (results.whyEmpty !== null) {
    const action = (
      <DialogButton label="Produce a record…" disabledReason={whyNotProduce}>
        {close => <Produce topic={topic} onClose={close} />}
      </DialogButton>
    )
    return <Empty title={results.whyEmpty} action={action} />
  }
  if (searchOptions.filter.trim() === '') return <Empty title="No records were read." />
  return (
    <Empty
      title={
        results.pause === null
          ? 'No matching records.'
          : `No match in ${formatSize(results.bytes)} so far.`
      }
    >
      Matching is case-sensitive. Refer to a field by its path, as in value.customer.id = 7.
    </Empty>
  )
}

function SearchView(props: ModeProps): VNode {
  const { topic, partitionCount, searchOptions } = props
  const [searchCount, setSearchCount] = useState(0)
  const search = useMemo(
    () => buildSearch(topic, searchOptions, Date.now()),
    [topic, JSON.stringify(searchOptions), searchCount, recordChanges.value],
  )
  const { found: results, resume, stop } = useSearch(search)
  const [first] = results.rows
  return (
    <>
      <Toolbar
        searchOptions={searchOptions}
        partitionCount={partitionCount}
        onRepeat={() => setSearchCount(searchCount + 1)}
      >
        {() => <SearchExport search={search} found={results} />}
      </Toolbar>
      <Panes
        topic={topic}
        listed={results}
        first={first && recordKeyOf(first)}
        empty={<NoRecords {...props} results={results} />}
      >
        {results.coverage !== undefined && results.whyEmpty === null && (
          <SearchSummary results={results} search={search} resume={resume} stop={stop} />
        )}
      </Panes>
    </>
  )
}

interface TailProps {
  readonly search: Search
  readonly onCursor: (cursor: string | undefined) => void
}

function TailView({ search, onCursor }: TailProps): VNode {
  const { topic, filter, timeZone, todayMs, partitions, committed } = search
  const [isPaused, setPaused] = useState(false)
  const followed = useTail({ topic, filter, timeZone, todayMs, partitions, committed }, isPaused)
  useEffect(() => onCursor(followed.cursor), [followed.cursor])
  const empty = (
    <Empty
      title={
        isPaused
          ? 'Following is paused.'
          : `No ${filter === undefined ? 'new' : 'matching'} records yet.`
      }
    >
      New records appear here, newest first.
    </Empty>
  )
  return (
    <Panes
      topic={topic}
      listed={{ ...followed, notices: [...followed.unread, ...followed.notices] }}
      empty={empty}
    >
      <FollowSummary followed={followed} isPaused={isPaused} setPaused={setPaused} />
    </Panes>
  )
}

function FollowView({ topic, partitionCount, searchOptions }: ModeProps): VNode {
  const [searchCount, setSearchCount] = useState(0)
  const [cursor, setCursor] = useState<string | undefined>(undefined)
  // The From control is hidden while following, so it must not limit the export.
  const options = { ...searchOptions, from: 'newest' }
  const startMs = useMemo(() => Date.now(), [topic, JSON.stringify(options), searchCount])
  const search = buildSearch(topic, options, startMs)
  return (
    <>
      <Toolbar
        searchOptions={searchOptions}
        partitionCount={partitionCount}
        onRepeat={() => setSearchCount(searchCount + 1)}
      >
        {filter => (
          <FollowExport
            search={buildSearch(topic, { ...options, filter }, startMs)}
            cursor={cursor}
          />
        )}
      </Toolbar>
      <TailView key={JSON.stringify([search, searchCount])} search={search} onCursor={setCursor} />
    </>
  )
}

export function Records(props: RecordsProps): VNode {
  const searchOptions = parseSearchOptions(currentLocation.value.query)
  const View = searchOptions.isFollowing ? FollowView : SearchView
  return <View {...props} searchOptions={searchOptions} />
}
