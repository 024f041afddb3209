/**
 * The console's worker thread. An infinite loop or an unhandled error here terminates only this
 * thread.
 */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { assets } from '@trimaran/console/assets'
import { isBuffered, type HttpRequest } from '@trimaran/console/http-messages'
import type { Identity, Login } from '@trimaran/console/environment'
import { verifyPassword } from '@trimaran/console/password-login'
import { Router } from '@trimaran/console/router'
import { type HostPort, must, unexpectedErrorFields } from '@trimaran/common'
import { connect, lowerThreadPriority } from '../../in-process/dial.ts'
import { registryTransport } from '../../in-process/registry-transport.ts'
import { limitWorkerGarbage, shedLoadAboveBudget } from '../../in-process/worker-memory.ts'
import type { BodyChunk, FromWorker, ResponseHead, ToWorker, WorkerData } from './messages.ts'

const { settings, policy, sessions, mechanisms, bootstrapServers, hasRegistry, budgetBytes } =
  workerData as WorkerData
const parent = must(parentPort, 'the console must run in a worker thread')
const send = (message: FromWorker): void => parent.postMessage(message)

/**
 * The identity, in quotas and logs, with which the console polls the cluster in the background. An
 * identity's `ceiling` is an upper bound on its permissions; null means no bound. For this identity
 * the node applies its own describe-only bound.
 */
const pollerIdentity: Identity = {
  principal: 'User:trimaran-console',
  address: '127.0.0.1',
  ceiling: null,
}

const router = new Router({
  settings,
  memoryBytes: budgetBytes,
  policy,
  sessionStore: sessions,
  onSessionsChanged: () => send({ kind: 'sessions', sessions }),
  assets,
  pollerIdentity,
  clientOptionsFor(identity) {
    const { principal, address, ceiling } = identity
    const caller = { principal, address, ceiling, isBackgroundPoller: identity === pollerIdentity }
    return { bootstrapServers, prefersBootstrap: true, dial: async to => connect(to, caller) }
  },
  builtInRegistry: identity => (hasRegistry ? registryTransport(identity) : null),
  async logIn(account, address) {
    let login: Login | null = null
    const caller = { principal: null, address, ceiling: [], isBackgroundPoller: false }
    const dial = async (to: HostPort) => connect(to, caller, result => (login = result))
    return (await verifyPassword({ bootstrapServers, dial }, mechanisms, account)) && login
  },
  onInternalError: (path, error) =>
    send({
      kind: 'internalError',
      fields: { path, ...unexpectedErrorFields('the console', error) },
    }),
})

async function handleRequest(request: HttpRequest, port: MessagePort): Promise<void> {
  const ended = new AbortController()
  port.once('close', () => ended.abort())
  let chunks: AsyncIterator<string> | undefined
  // A port emits `close` only if it has a message listener.
  port.on('message', () => {
    chunks?.next().then(
      ({ done, value }) => port.postMessage((done === true ? null : value) satisfies BodyChunk),
      () => port.close(),
    )
  })
  const { body, ...head } = await router.handleRequest(request, ended.signal)
  if (!isBuffered(body)) chunks = body[Symbol.asyncIterator]()
  port.postMessage({ ...head, body: isBuffered(body) ? body : null } satisfies ResponseHead)
}

lowerThreadPriority()
limitWorkerGarbage(budgetBytes)
shedLoadAboveBudget(budgetBytes, router)
parent.on('message', (message: ToWorker) => {
  if (message.kind === 'ping') send({ kind: 'pong' })
  else if (message.kind === 'passwordRevoked') router.revokePassword(message.passwordId)
  else void handleRequest(message.request, message.port)
})
