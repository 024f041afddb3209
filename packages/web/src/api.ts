/** Typed requests to the console API, and hooks that keep a screen up to date. */
import { signal } from '@preact/signals'
import type {
  ActionPath,
  ResponseOf,
  DownloadPath,
  GetPath,
  InputOf,
  PreviewOf,
  StreamPath,
} from '@trimaran/console/routes'
import { useEffect, useRef, useState } from 'preact/hooks'
import { ApiError, asApiError, isFailure, readJsonLines, sendQuery, sendRequest } from './http.ts'
import { withPollSlot } from './poll-slots.ts'

export { ApiError, asApiError }
export type { ActionPath, ResponseOf, InputOf, PreviewOf }

const request = async <P extends GetPath>(path: P, input: InputOf<P>, abort?: AbortSignal) =>
  (await (await sendQuery(path, input, abort)).json()) as ResponseOf<P>

export const preview = async <P extends ActionPath>(
  path: P,
  input: InputOf<P>,
  abort?: AbortSignal,
) => (await (await sendRequest(path, { input, preview: true }, abort)).json()) as PreviewOf<P>

/** Incremented after each action. Every `useApi` hook depends on it. */
const actionCount = signal(0)

/** Makes every `useApi` hook refetch immediately. */
const refresh = (): void => void actionCount.value++

export async function runAction<P extends ActionPath>(
  path: P,
  input: InputOf<P>,
  { confirm, basis }: { readonly confirm?: string; readonly basis?: string } = {},
) {
  try {
    return (await (await sendRequest(path, { input, confirm, basis })).json()) as ResponseOf<P>
  } finally {
    refresh()
  }
}

/** Starts a browser download. */
export function download(name: string, ...parts: BlobPart[]): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }))
  link.download = name
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

/** Downloads a file from a route. A plain link would not send the session token. */
export async function downloadFromRoute<P extends DownloadPath>(
  path: P,
  input: InputOf<P>,
  abort?: AbortSignal,
) {
  const response = await sendQuery(path, input, abort)
  const name = /filename="([^"]+)"/.exec(response.headers.get('content-disposition') ?? '')?.[1]
  download(name ?? 'trimaran', await response.blob())
}

/**
 * Passes the lines of a streamed response to `onLines` until the stream ends.
 * @throws ApiError
 */
export async function readStream<P extends StreamPath>(
  path: P,
  input: InputOf<P>,
  onLines: (lines: readonly ResponseOf<P>[]) => void,
  abort?: AbortSignal,
): Promise<void> {
  for await (const lines of readJsonLines(await sendQuery(path, input, abort))) {
    const failure = lines.find(isFailure)
    const values = lines.filter(line => !isFailure(line)) as ResponseOf<P>[]
    if (values.length > 0 && !abort?.aborted) onLines(values)
    if (failure !== undefined) throw new ApiError(failure)
  }
}

const isVisible = signal(document.visibilityState === 'visible')
document.addEventListener('visibilitychange', () => {
  isVisible.value = document.visibilityState === 'visible'
})

/**
 * Runs `poll` repeatedly, waiting `intervalMs` after each run, until the returned function is
 * called. A null `intervalMs` runs it once.
 */
function repeat(
  poll: (abort: AbortSignal) => Promise<void>,
  intervalMs: number | null,
): () => void {
  const abort = new AbortController()
  let timer: ReturnType<typeof setTimeout> | undefined
  const next = (): void =>
    void poll(abort.signal).then(() => {
      if (intervalMs !== null && !abort.signal.aborted) timer = setTimeout(next, intervalMs)
    })
  next()
  return () => {
    abort.abort()
    clearTimeout(timer)
  }
}

export interface QueryState<T> {
  /** The last successful response; undefined until the first one arrives. */
  readonly data: T | undefined
  /** Set if the last request failed. */
  readonly error: ApiError | undefined
  /** When `data` arrived. It is set only while the next response is overdue. */
  readonly outdatedSinceMs?: number | undefined
}

/** An overloaded cluster can take 30 s to respond, and the last data must not pass for current. */
const overdueMs = 5000

const emptyState: QueryState<never> = { data: undefined, error: undefined }

/** Drops the data after a 403 or 404. After any other failure, the last data stays visible. */
const afterFailure = <T>(data: T | undefined, error: ApiError): QueryState<T> => ({
  data: error.status === 403 || error.status === 404 ? undefined : data,
  error,
})

interface ApiOptions {
  /**
   * The delay between a response and the next request; null fetches once. A hidden tab does not
   * poll.
   */
  readonly pollIntervalMs?: number | null
  /**
   * Keeps the response for the previous input until the next arrives, so a list does not flicker
   * while it is filtered.
   */
  readonly keepsPreviousData?: boolean
}

/** Polls a route every 2 s, and immediately after an action. A null input disables the request. */
export function useApi<P extends GetPath>(
  path: P,
  input: InputOf<P> | null,
  { pollIntervalMs = 2000, keepsPreviousData = false }: ApiOptions = {},
): QueryState<ResponseOf<P>> {
  const key = JSON.stringify([path, input])
  type State = QueryState<ResponseOf<P>> & { readonly key?: string }
  const [state, setState] = useState<State>(emptyState)
  const receivedMs = useRef<number>(undefined)
  const isActive = pollIntervalMs === null || isVisible.value
  useEffect(() => {
    // Otherwise the old response would pass for a new one when the request is enabled again.
    if (input === null) setState(emptyState)
    if (input === null || !isActive) return undefined
    return repeat(async abort => {
      const markOutdated = (last: State): State => ({
        ...last,
        outdatedSinceMs: receivedMs.current,
      })
      const timer = setTimeout(() => setState(markOutdated), overdueMs)
      try {
        const send = () => request(path, input, abort)
        // The lab's state does not come from the cluster, and must not wait for polls that do.
        const data = await (pollIntervalMs === null || path === 'lab' ? send() : withPollSlot(send))
        if (abort.aborted) return
        receivedMs.current = Date.now()
        setState({ key, data, error: undefined })
      } catch (error) {
        if (abort.aborted) return
        setState(last => ({
          key,
          ...afterFailure(last.key === key ? last.data : undefined, asApiError(error)),
        }))
      } finally {
        clearTimeout(timer)
      }
    }, pollIntervalMs)
  }, [key, pollIntervalMs, isActive, actionCount.value])
  if (state.key === key) return state
  return keepsPreviousData && input !== null ? { ...state, error: undefined } : emptyState
}

export interface Streamed<Line> extends QueryState<Line> {
  readonly isRunning: boolean
}

interface StreamOptions<Line, Input> {
  /** Receives every line, whereas `data` holds only the last. */
  readonly onLines?: (lines: readonly Line[]) => void
  /**
   * For live views: pauses the stream while the tab is hidden, and reconnects 2 s after it ends or
   * fails.
   */
  readonly restarts?: boolean
  /** Returns the input for each connection, so that a restart can add a cursor. */
  readonly resume?: (input: Input) => Input
}

/**
 * Reads a stream until it ends, the input changes or the component unmounts. A null input stops the
 * stream and keeps its last line.
 */
export function useStream<P extends StreamPath>(
  path: P,
  input: InputOf<P> | null,
  { onLines, restarts = false, resume }: StreamOptions<ResponseOf<P>, InputOf<P>> = {},
): Streamed<ResponseOf<P>> {
  type StreamState = Streamed<ResponseOf<P>> & { readonly key?: string }
  const key = JSON.stringify([path, input])
  const [state, setState] = useState<StreamState>({ ...emptyState, isRunning: false })
  const listener = useRef(onLines)
  listener.current = onLines
  const isActive = !restarts || isVisible.value
  useEffect(() => {
    if (input === null || !isActive) return undefined
    let data = state.key === key ? state.data : undefined
    setState({ key, data, error: undefined, isRunning: true })
    const handleLines = (lines: readonly ResponseOf<P>[]): void => {
      data = lines.at(-1)
      listener.current?.(lines)
      setState({ key, data, error: undefined, isRunning: true })
    }
    return repeat(
      async abort => {
        const error = await readStream(path, resume?.(input) ?? input, handleLines, abort).then(
          () => undefined,
          asApiError,
        )
        if (!abort.aborted)
          setState({
            key,
            ...(error ? afterFailure(data, error) : { data, error }),
            isRunning: false,
          })
      },
      restarts ? 2000 : null,
    )
  }, [key, isActive])
  if (input === null) return { data: state.data, error: undefined, isRunning: false }
  return state.key === key ? state : { ...emptyState, isRunning: true }
}

/** Debounces a value, so that typing does not send a request per keystroke. */
export function useDebounced<T>(value: T, ms = 200): T {
  const [debounced, setDebounced] = useState(value)
  useEffect(() => {
    const timer = setTimeout(() => setDebounced(value), ms)
    return () => clearTimeout(timer)
  }, [JSON.stringify(value)])
  return debounced
}
