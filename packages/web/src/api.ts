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
import { ApiError, asApiError, isFailure, linesOf, read, send } from './http.ts'

export { ApiError, asApiError }
export type { ActionPath, ResponseOf, InputOf, PreviewOf }

const request = async <P extends GetPath>(path: P, input: InputOf<P>, stop?: AbortSignal) =>
  (await (await read(path, input, stop)).json()) as ResponseOf<P>

export const preview = async <P extends ActionPath>(
  path: P,
  input: InputOf<P>,
  stop?: AbortSignal,
) => (await (await send(path, { input, preview: true }, stop)).json()) as PreviewOf<P>

const changes = signal(0)

/** Makes every `useApi` hook refetch immediately. */
const refresh = (): void => void changes.value++

export async function run<P extends ActionPath>(path: P, input: InputOf<P>, confirm?: string) {
  try {
    return (await (await send(path, { input, confirm })).json()) as ResponseOf<P>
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
export async function save<P extends DownloadPath>(path: P, input: InputOf<P>, stop?: AbortSignal) {
  const response = await read(path, input, stop)
  const name = /filename="([^"]+)"/.exec(response.headers.get('content-disposition') ?? '')?.[1]
  download(name ?? 'trimaran', await response.blob())
}

/**
 * Passes the lines of a streamed response to `onLines` until the stream ends.
 * @throws ApiError
 */
export async function follow<P extends StreamPath>(
  path: P,
  input: InputOf<P>,
  onLines: (lines: readonly ResponseOf<P>[]) => void,
  stop?: AbortSignal,
): Promise<void> {
  for await (const lines of linesOf(await read(path, input, stop))) {
    const failure = lines.find(isFailure)
    const good = lines.filter(line => !isFailure(line)) as ResponseOf<P>[]
    if (good.length > 0 && !stop?.aborted) onLines(good)
    if (failure !== undefined) throw new ApiError(failure)
  }
}

const isVisible = signal(document.visibilityState === 'visible')
document.addEventListener('visibilitychange', () => {
  isVisible.value = document.visibilityState === 'visible'
})

/**
 * Runs `poll` repeatedly, waiting `pauseMs` after each run, until the returned function is called.
 * A null `pauseMs` runs it once.
 */
function repeat(poll: (stop: AbortSignal) => Promise<void>, pauseMs: number | null): () => void {
  const stop = new AbortController()
  let timer: ReturnType<typeof setTimeout> | undefined
  const next = (): void =>
    void poll(stop.signal).then(() => {
      if (pauseMs !== null && !stop.signal.aborted) timer = setTimeout(next, pauseMs)
    })
  next()
  return () => {
    stop.abort()
    clearTimeout(timer)
  }
}

export interface QueryState<T> {
  /** The last successful response; undefined until the first one arrives. */
  readonly data: T | undefined
  /** Set if the last request failed. */
  readonly error: ApiError | undefined
}

const nothing: QueryState<never> = { data: undefined, error: undefined }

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
  readonly everyMs?: number | null
  /**
   * Keeps the response for the previous input until the next arrives, so a list does not flicker
   * while it is filtered.
   */
  readonly keepsData?: boolean
}

/** Polls a route every 2 s, and immediately after an action. A null input disables the request. */
export function useApi<P extends GetPath>(
  path: P,
  input: InputOf<P> | null,
  { everyMs = 2000, keepsData = false }: ApiOptions = {},
): QueryState<ResponseOf<P>> {
  const key = JSON.stringify([path, input])
  const [held, hold] = useState<QueryState<ResponseOf<P>> & { readonly key?: string }>(nothing)
  const isAwake = everyMs === null || isVisible.value
  useEffect(() => {
    if (input === null || !isAwake) return undefined
    return repeat(async stop => {
      try {
        const data = await request(path, input, stop)
        if (!stop.aborted) hold({ key, data, error: undefined })
      } catch (error) {
        if (stop.aborted) return
        hold(last => ({
          key,
          ...afterFailure(last.key === key ? last.data : undefined, asApiError(error)),
        }))
      }
    }, everyMs)
  }, [key, everyMs, isAwake, changes.value])
  if (held.key === key) return held
  return keepsData && input !== null ? { data: held.data, error: undefined } : nothing
}

export interface Streamed<Line> extends QueryState<Line> {
  readonly isRunning: boolean
}

interface StreamOptions<Line> {
  /** Receives every line, whereas `data` holds only the last. */
  readonly onLines?: (lines: readonly Line[]) => void
  /**
   * For live views: pauses the stream while the tab is hidden, and reconnects 2 s after it ends or
   * fails.
   */
  readonly restarts?: boolean
}

/**
 * Reads a stream until it ends, the input changes or the component unmounts. A null input stops the
 * stream and keeps its last line.
 */
export function useStream<P extends StreamPath>(
  path: P,
  input: InputOf<P> | null,
  { onLines, restarts = false }: StreamOptions<ResponseOf<P>> = {},
): Streamed<ResponseOf<P>> {
  type Held = Streamed<ResponseOf<P>> & { readonly key?: string }
  const key = JSON.stringify([path, input])
  const [held, hold] = useState<Held>({ ...nothing, isRunning: false })
  const listener = useRef(onLines)
  listener.current = onLines
  const isAwake = !restarts || isVisible.value
  useEffect(() => {
    if (input === null || !isAwake) return undefined
    let data = held.key === key ? held.data : undefined
    hold({ key, data, error: undefined, isRunning: true })
    const take = (lines: readonly ResponseOf<P>[]): void => {
      data = lines.at(-1)
      listener.current?.(lines)
      hold({ key, data, error: undefined, isRunning: true })
    }
    return repeat(
      async stop => {
        const error = await follow(path, input, take, stop).then(() => undefined, asApiError)
        if (!stop.aborted)
          hold({ key, ...(error ? afterFailure(data, error) : { data, error }), isRunning: false })
      },
      restarts ? 2000 : null,
    )
  }, [key, isAwake])
  if (input === null) return { data: held.data, error: undefined, isRunning: false }
  return held.key === key ? held : { ...nothing, isRunning: true }
}

/** Debounces a value, so that typing does not send a request per keystroke. */
export function useDebounced<T>(value: T, ms = 200): T {
  const [settled, settle] = useState(value)
  useEffect(() => {
    const timer = setTimeout(() => settle(value), ms)
    return () => clearTimeout(timer)
  }, [JSON.stringify(value)])
  return settled
}
