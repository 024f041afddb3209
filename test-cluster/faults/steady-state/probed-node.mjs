/**
 * Runs `trimaran start --config FILE` from the build in STEADY_STATE_CLI, and serves heap
 * measurements on the Unix socket `probe` beside that file. This is JavaScript so that the measured
 * process does not load the type stripper.
 */
import { once, EventEmitter } from 'node:events'
import { createServer } from 'node:http'
import { Session } from 'node:inspector/promises'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'

const directory = dirname(process.argv.at(-1))
const session = new Session()
const responses = new EventEmitter()
/** By thread name, a function that sends an inspector command. */
const threads = new Map([['main', (method, params) => session.post(method, params)]])
let lastId = 0

session.connect()
session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
  // The other workers keep no state, and some block in Atomics.wait. RSS covers them.
  const name = /\b(registry|s3)$/.exec(workerInfo.title)?.[1]
  if (name === undefined) return
  threads.set(name, async (method, params) => {
    const id = ++lastId
    const response = once(responses, String(id))
    const message = JSON.stringify({ id, method, params })
    await session.post('NodeWorker.sendMessageToWorker', { sessionId, message })
    return (await response)[0]
  })
})
session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
  const { id, result } = JSON.parse(params.message)
  responses.emit(String(id), result)
})
await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false })

async function evaluate(post, expression) {
  const { result, exceptionDetails } = await post('Runtime.evaluate', {
    expression: `process.getBuiltinModule('node:v8').${expression}`,
    returnByValue: true,
  })
  if (exceptionDetails !== undefined) throw new Error(result.description)
  return result.value
}

async function measure(post) {
  await post('HeapProfiler.collectGarbage')
  // At a low rate, V8 keeps compiling for hours. The size of the program bounds those spaces.
  const heap = (await evaluate(post, 'getHeapSpaceStatistics()'))
    .filter(space => !/code|trusted/.test(space.space_name))
    .reduce((sum, space) => sum + space.space_used_size, 0)
  return { heap, buffers: await evaluate(post, 'getHeapStatistics().external_memory') }
}

function writeSnapshot(post, name) {
  const path = join(directory, `${name}-${Date.now()}.heapsnapshot`)
  return evaluate(post, `writeHeapSnapshot(${JSON.stringify(path)})`)
}

async function respond(request, response) {
  const action = request.url === '/snapshot' ? writeSnapshot : measure
  const results = {}
  for (const [name, post] of threads) results[name] = await action(post, name)
  response.end(JSON.stringify(results))
}

createServer((request, response) => {
  respond(request, response).catch(error => response.writeHead(500).end(String(error)))
})
  .listen(join(directory, 'probe'))
  .unref()

await import(pathToFileURL(process.env.STEADY_STATE_CLI).href)
