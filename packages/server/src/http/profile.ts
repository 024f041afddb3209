import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Session } from 'node:inspector/promises'
import type { Profiler } from 'node:inspector'
import { schedulerOf } from '@trimaran/common'
import { systemClock } from '@trimaran/runtime/clock'
import { nextEvent } from './responses.ts'

/** Bounds a profile's memory: about 8 bytes per sample, at 1,000 samples per second. */
const secondsMax = 120
const secondsDefault = 10
/** Elements serialized per chunk, so that a long profile does not block the event loop. */
const chunkElements = 2000
const textType = 'text/plain; charset=utf-8'

/** The inspector profiles the entire thread, so only one profile can run per process. */
let isProfiling = false

/**
 * Profiles this process for the requested number of seconds and responds with a `.cpuprofile` file.
 */
export function serveProfile(
  request: IncomingMessage,
  response: ServerResponse,
  isTrusted: boolean,
): void {
  const reject = (code: number, text: string): void => {
    response
      .writeHead(code, { 'content-type': textType, 'cache-control': 'no-store' })
      .end(`${text}\n`)
  }
  if (request.method !== 'GET') {
    reject(405, 'method not allowed; use GET')
    return
  }
  if (!isTrusted) {
    reject(403, 'profiling is allowed only from localhost (127.0.0.1 or ::1) or with http.token')
    return
  }
  const seconds = parseSeconds(request.url ?? '')
  if (seconds === null) {
    reject(400, `seconds must be an integer from 1 to ${secondsMax}`)
    return
  }
  if (isProfiling) {
    reject(409, 'a profile is already running; retry when it has finished')
    return
  }
  isProfiling = true
  void sendProfile(response, seconds)
    .catch((error: unknown) => {
      if (response.headersSent) response.destroy()
      else reject(500, error instanceof Error ? error.message : String(error))
    })
    .finally(() => (isProfiling = false))
}

function parseSeconds(url: string): number | null {
  const text = new URLSearchParams(url.split('?', 2)[1] ?? '').get('seconds')
  if (text === null) return secondsDefault
  const seconds = /^\d{1,3}$/.test(text) ? Number(text) : 0
  return seconds >= 1 && seconds <= secondsMax ? seconds : null
}

async function sendProfile(response: ServerResponse, seconds: number): Promise<void> {
  const inspector = process.getBuiltinModule('node:inspector/promises')
  const session = new inspector.Session()
  session.connect()
  try {
    const profile = await recordProfile(session, response, seconds)
    if (profile === null) return
    response.writeHead(200, { 'content-type': 'application/json', 'cache-control': 'no-store' })
    for (const chunk of serializeInChunks(profile)) {
      const canWrite = response.write(chunk)
      await (canWrite ? nextIteration() : nextEvent(response, 'drain'))
      if (response.destroyed) return
    }
    response.end()
  } finally {
    session.disconnect()
  }
}

/** Returns null if the client has disconnected. */
async function recordProfile(
  session: Session,
  response: ServerResponse,
  seconds: number,
): Promise<Profiler.Profile | null> {
  await session.post('Profiler.enable')
  await asProfilerJob(() => session.post('Profiler.start'))
  await new Promise<void>(resolve => {
    const cancel = systemClock.wakeAt(systemClock.monotonicMs() + seconds * 1000, resolve)
    response.once('close', () => {
      cancel()
      resolve()
    })
  })
  const { profile } = await asProfilerJob(() => session.post('Profiler.stop'))
  return response.destroyed ? null : profile
}

/** The inspector runs a command synchronously, so this names the stall that it causes. */
function asProfilerJob<Result>(post: () => Result): Result {
  const startMs = systemClock.monotonicMs()
  const result = post()
  const durationMs = systemClock.monotonicMs() - startMs
  schedulerOf(systemClock).report({ name: 'CPU profiler' }, startMs, durationMs)
  return result
}

const nextIteration = (): Promise<void> =>
  new Promise(resolve => systemClock.wakeAt(systemClock.monotonicMs(), resolve))

function* serializeInChunks({
  nodes,
  startTime,
  endTime,
  ...rest
}: Profiler.Profile): Generator<string> {
  yield `{"startTime":${startTime},"endTime":${endTime}`
  const lists = { nodes, samples: rest.samples ?? [], timeDeltas: rest.timeDeltas ?? [] }
  for (const [name, list] of Object.entries(lists)) {
    yield `,"${name}":[`
    for (let index = 0; index < list.length; index += chunkElements) {
      const text = JSON.stringify(list.slice(index, index + chunkElements))
      yield `${index === 0 ? '' : ','}${text.slice(1, -1)}`
    }
    yield ']'
  }
  yield '}'
}
