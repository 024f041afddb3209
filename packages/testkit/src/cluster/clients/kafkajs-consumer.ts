interface Retry {
  readonly retries?: number
  readonly restartOnFailure?: (error: unknown) => Promise<boolean>
}

/** kafkajs applies this to a consumer without retry options, in preference to its client's. */
const defaultRetry: Retry = { retries: 5 }

interface Consumer {
  readonly events: Readonly<Record<'CONNECT' | 'GROUP_JOIN' | 'FETCH' | 'CRASH', string>> & {
    /** Absent in old versions of kafkajs. */
    readonly FETCH_START?: string
  }
  on(event: string, listener: () => void): unknown
  connect(): Promise<void>
  run(config: unknown): Promise<void>
  disconnect(): Promise<void>
}

/**
 * Creates a kafkajs consumer and a function that closes it permanently. `disconnect` does not stop
 * a consumer that is starting or restarting after a crash, and cannot reach it afterwards, so it
 * would join the groups of later tests.
 */
export function createClosableConsumer(
  create: (options: object) => unknown,
  options: { readonly retry?: Retry },
  clientRetry: unknown,
): { readonly client: unknown; readonly close: () => Promise<unknown> } {
  let isClosed = false
  let explicitConnects = 0
  let joining: PromiseWithResolvers<void> | null = null
  const endJoin = (): void => {
    joining?.resolve()
    joining = null
  }
  const retry = { ...(clientRetry as Retry | undefined), ...(options.retry ?? defaultRetry) }
  // Not async, so that a callback that returns no promise fails as it would in production.
  const restartOnFailure = (error: unknown): Promise<boolean> => {
    endJoin()
    const isWanted = retry.restartOnFailure ? retry.restartOnFailure(error) : Promise.resolve(true)
    return isWanted.then(restarts => restarts && !isClosed)
  }
  const consumer = create({ ...options, retry: { ...retry, restartOnFailure } }) as Consumer
  const close = async (): Promise<unknown> => {
    isClosed = true
    // A reset must not delete the groups before a join that is in flight has taken effect.
    return Promise.all([consumer.disconnect(), joining?.promise])
  }
  // A test double may have no events.
  if (consumer?.events === undefined) return { client: consumer, close }

  const [connect, run] = [consumer.connect.bind(consumer), consumer.run.bind(consumer)]
  consumer.connect = () => {
    explicitConnects++
    return connect().finally(() => explicitConnects--)
  }
  consumer.run = config => {
    isClosed = false
    return run(config)
  }
  // kafkajs treats an exception from a listener as a crash, which stops the consumer.
  const crashIfClosed = (): void => {
    if (isClosed) throw Object.assign(new Error('the consumer is closed'), { retriable: false })
  }
  const { events } = consumer
  consumer.on(events.CONNECT, () => {
    if (explicitConnects > 0) return
    crashIfClosed()
    joining ??= Promise.withResolvers()
  })
  consumer.on(events.GROUP_JOIN, crashIfClosed)
  consumer.on(events.FETCH_START ?? events.FETCH, crashIfClosed)
  consumer.on(events.GROUP_JOIN, endJoin)
  consumer.on(events.CRASH, endJoin)
  return { client: consumer, close }
}
