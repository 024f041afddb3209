/** The schema registry's worker thread. A slow schema or a crash does not affect the broker. */
import { parentPort, workerData } from 'node:worker_threads'
import { type LogEvent, must, programmingErrorFields } from '@trimaran/common'
import { markTransferable, transferList } from '@trimaran/common/owned-bytes'
import {
  errorResponse,
  type RegistryResponse,
  responseBytesMax,
  responseTooLargeMessage,
} from '@trimaran/registry/exchange'
import { Registry } from '@trimaran/registry/registry'
import type { HttpResponse } from '../http-service/responder.ts'
import { logIn } from '../http-service/worker-login.ts'
import { type Caller, connect, lowerThreadPriority } from '../in-process/dial.ts'
import { limitWorkerGarbage } from '../in-process/worker-memory.ts'
import type { Call, FromWorker, Result, ToWorker, WorkerData } from './messages.ts'

const { topic, bootstrapServers, budgetBytes } = workerData as WorkerData
const parent = must(parentPort, 'the schema registry must run in a worker thread')
const send = (message: FromWorker, ...transferred: Uint8Array[]): void =>
  parent.postMessage(message, transferList(...transferred))
const logEvent: LogEvent = (...event) => send({ kind: 'log', event })

/**
 * The identity of the registry's own Kafka connections. The principal appears in logs and grants
 * nothing: access comes from `registryTopic`, which the main thread adds to each request. A 0.3
 * broker ignores that field and applies `ceiling`, an upper bound on permissions. It allows only
 * reads, because 0.3 lacks the conditional appends that the registry needs to write safely.
 */
const self: Caller = {
  principal: 'User:trimaran-registry',
  address: '127.0.0.1',
  ceiling: ['describe topic', 'describeConfigs topic', 'read topic', 'describe group'],
  isBackgroundPoller: false,
}

/** The measured cost of the thread itself: its code, stacks and malloc arena. */
const threadBytes = 32 << 20
/** Even the smallest node accepts about a thousand typical versions. */
const schemaBytesMin = 10 << 20
const normalPriorityMs = 30_000

const registry = new Registry({
  client: { bootstrapServers, prefersBootstrap: true, dial: async to => connect(to, self) },
  topic,
  memoryBytes: Math.max(budgetBytes - threadBytes, schemaBytesMin),
  logEvent,
  onInvalidate: () => send({ kind: 'invalidate' }),
})

const tooLarge = errorResponse(42_209, responseTooLargeMessage)

/**
 * Larger bodies are transferred as bytes. A string takes up to two bytes per character, and is
 * copied into the message, into the main thread's heap and twice more on its way to the socket.
 */
const textBytesMax = 256 << 10

function encode(response: RegistryResponse): HttpResponse {
  const sizeBytes = Buffer.byteLength(response.body)
  if (sizeBytes > responseBytesMax) return tooLarge
  // A cacheable response holds one schema, and the main thread keeps it as text.
  if (sizeBytes <= textBytesMax || response.isCacheable === true) return response
  const body = markTransferable(Buffer.allocUnsafeSlow(sizeBytes))
  body.write(response.body)
  return { status: response.status, body }
}

function reply(id: number, result: Result): void {
  const body = result !== null && 'body' in result ? result.body : ''
  send({ kind: 'result', id, result }, ...(typeof body === 'string' ? [] : [body]))
}

async function execute(call: Call): Promise<Result> {
  if (call.kind === 'login')
    return logIn({ title: 'schema registry', bootstrapServers, logEvent }, call)
  try {
    if (call.kind === 'request') return encode(await registry.handle(call.request))
    if (call.kind === 'status') return { exceedsMemory: registry.exceedsMemory }
    if (call.kind === 'checkSchemas')
      return { verdicts: await registry.checkSchemas(call.queries, call.source) }
    await registry.clear()
    return null
  } catch (err) {
    logEvent('error', 'schema registry request failed', {
      call: call.kind,
      ...programmingErrorFields('the schema registry', err),
    })
    return errorResponse(50_001, String(err))
  }
}

// The first requests also compile code and create the topic, and clients give up on them within
// seconds. A thread cannot raise its priority again, so it lowers it only after they have finished.
setTimeout(lowerThreadPriority, normalPriorityMs).unref()
limitWorkerGarbage(budgetBytes)
parent.on('message', (message: ToWorker) => {
  if (message.kind === 'ping') send({ kind: 'pong' })
  else void execute(message).then(result => reply(message.id, result))
})
