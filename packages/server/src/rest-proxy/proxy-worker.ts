/** The REST proxy's worker thread. Parsing and encoding records does not delay Kafka clients. */
import { parentPort, workerData } from 'node:worker_threads'
import { type LogEvent, must, unexpectedErrorFields } from '@trimaran/common'
import { RestProxy } from '@trimaran/rest-proxy/rest-proxy'
import { internalError } from '../http-service/responder.ts'
import { logIn } from '../http-service/worker-login.ts'
import { connect } from '../in-process/dial.ts'
import { proxyClientId } from '../in-process/proxy-client-id.ts'
import { registryTransport } from '../in-process/registry-transport.ts'
import { limitWorkerGarbage } from '../in-process/worker-memory.ts'
import type { Call, FromWorker, Result, ToWorker, WorkerData } from './messages.ts'

const { bootstrapServers, budgetBytes, hasRegistry, createsTopics } = workerData as WorkerData
const parent = must(parentPort, 'the REST proxy must run in a worker thread')
const send = (message: FromWorker): void => parent.postMessage(message)
const logEvent: LogEvent = (...event) => send({ kind: 'log', event })

const proxy = new RestProxy({
  clientOptionsFor: caller => ({
    bootstrapServers,
    clientId: proxyClientId,
    prefersBootstrap: true,
    dial: async to => connect(to, { ...caller, ceiling: null, isBackgroundPoller: false }),
  }),
  registryFor: caller => (hasRegistry ? registryTransport({ ...caller, ceiling: null }) : null),
  createsTopics,
  budgetBytes,
})
/** The calls in progress, by ID. */
const calls = new Map<number, AbortController>()

async function execute(call: Call, signal: AbortSignal): Promise<Result> {
  if (call.kind === 'login') return logIn({ title: 'REST proxy', bootstrapServers, logEvent }, call)
  return proxy.handle(call.request, signal).catch((error: unknown) => {
    logEvent('error', 'REST proxy request failed', unexpectedErrorFields('the REST proxy', error))
    return internalError
  })
}

async function serve(call: Call & { readonly id: number }): Promise<void> {
  const { id } = call
  const controller = new AbortController()
  calls.set(id, controller)
  const result = await execute(call, controller.signal)
  calls.delete(id)
  send({ kind: 'result', id, result })
}

// This thread keeps its priority, unlike the console's, because it serves producers.
limitWorkerGarbage(budgetBytes)
parent.on('message', (message: ToWorker) => {
  if (message.kind === 'ping') send({ kind: 'pong' })
  else if (message.kind === 'cancel') calls.get(message.id)?.abort()
  else void serve(message)
})
