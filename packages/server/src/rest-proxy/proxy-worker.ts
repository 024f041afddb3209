/** The REST proxy's worker thread. Parsing and encoding records does not delay Kafka clients. */
import { parentPort, workerData } from 'node:worker_threads'
import { type LogEvent, must, unexpectedErrorFields } from '@trimaran/common'
import { RestProxy } from '@trimaran/rest-proxy/rest-proxy'
import { internalError } from '../http-service/responder.ts'
import { logIn } from '../http-service/worker-login.ts'
import { connect } from '../in-process/dial.ts'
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
    prefersBootstrap: true,
    dial: async to => connect(to, { ...caller, ceiling: null, isBackgroundPoller: false }),
  }),
  registryFor: caller => (hasRegistry ? registryTransport({ ...caller, ceiling: null }) : null),
  createsTopics,
})

async function execute(call: Call): Promise<Result> {
  if (call.kind === 'login') return logIn({ title: 'REST proxy', bootstrapServers, logEvent }, call)
  return proxy.handle(call.request).catch((error: unknown) => {
    logEvent('error', 'REST proxy request failed', unexpectedErrorFields('the REST proxy', error))
    return internalError
  })
}

// This thread keeps its priority, unlike the console's, because it serves producers.
limitWorkerGarbage(budgetBytes)
parent.on('message', (message: ToWorker) => {
  if (message.kind === 'ping') send({ kind: 'pong' })
  else void execute(message).then(result => send({ kind: 'result', id: message.id, result }))
})
