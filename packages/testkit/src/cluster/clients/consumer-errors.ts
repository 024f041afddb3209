import { inspect, types } from 'node:util'
import { ClusterError } from '@trimaran/common'
import { addErrorParagraph } from '../../support/error-paragraph.ts'
import { instanceContext } from './instance-context.ts'

type Handler = (...args: unknown[]) => unknown

/** The instrumented members of a kafkajs or Confluent consumer. */
interface Consumer {
  run?: (config?: Record<string, unknown>) => unknown
  readonly events?: { readonly CRASH?: string }
  on(
    event: string,
    listener: (event: { readonly payload: { readonly error: unknown } }) => void,
  ): unknown
}

interface RecordedError {
  readonly text: string
  readonly error: unknown
}

/**
 * Records the last consumer error of each group. kafkajs reports handler exceptions only to its
 * logger, which is disabled in tests.
 */
export class ConsumerErrors {
  readonly #handlerErrors = new Map<string, RecordedError>()
  readonly #crashes = new Map<string, RecordedError>()
  #isReported = false

  watch(client: unknown, group: string, isKafkajs: boolean): void {
    const consumer = client as Consumer | undefined
    const run = consumer?.run
    if (consumer === undefined || run === undefined) return
    const instance = instanceContext.getStore()
    consumer.run = config => {
      const handlers = Object.entries(config ?? {}).flatMap(([name, handler]) =>
        (name === 'eachMessage' || name === 'eachBatch') && typeof handler === 'function'
          ? [
              [
                name,
                this.#recordingErrors(group, name, handler as Handler, instance?.onConsumerError),
              ],
            ]
          : [],
      )
      return run.call(consumer, config && { ...config, ...Object.fromEntries(handlers) })
    }
    const crash = isKafkajs ? consumer.events?.CRASH : undefined
    if (crash === undefined) return
    consumer.on(crash, ({ payload: { error } }) => {
      instance?.onConsumerError()
      this.#crashes.set(group, {
        text: `A consumer of group ${group} crashed with ${formatError(error)}`,
        error,
      })
    })
  }

  /** Adds the consumers' errors to a timeout error, in its message and as its cause. */
  attachTo<T>(error: T): T {
    const last = this.#all.at(-1)
    if (last === undefined || !(error instanceof ClusterError) || error.code !== 'RPC_TIMEOUT')
      return error
    this.#isReported = true
    error.cause ??= last.error
    addErrorParagraph(error, this.#all.map(({ text }) => text).join('\n'))
    return error
  }

  /** The errors that no failed wait has reported yet. */
  get unreported(): string[] {
    return this.#isReported ? [] : this.#all.map(({ text }) => text)
  }

  /** Returns the errors for a failure message, and marks them as reported. */
  report(): string[] {
    this.#isReported = true
    return this.#all.map(({ text }) => text)
  }

  clear(): void {
    this.#handlerErrors.clear()
    this.#crashes.clear()
    this.#isReported = false
  }

  /** A handler error takes precedence over the crash that it causes. */
  get #all(): RecordedError[] {
    return [...new Map([...this.#crashes, ...this.#handlerErrors]).values()]
  }

  #recordingErrors(group: string, name: string, handler: Handler, onError?: () => void): Handler {
    const record = (error: unknown): void => {
      onError?.()
      this.#isReported = false
      this.#handlerErrors.set(group, {
        text: `${name} of group ${group} threw ${formatError(error)}`,
        error,
      })
    }
    return async function (this: unknown, ...args) {
      try {
        return await handler.apply(this, args)
      } catch (error) {
        record(error)
        throw error
      }
    }
  }
}

/**
 * Formats an error with its source location. A line starting with "at" is avoided, because runners
 * would parse it as a stack frame.
 */
function formatError(error: unknown): string {
  if (!types.isNativeError(error)) return inspect(error)
  const [, location] = /^\s+at (.*)$/m.exec(error.stack ?? '') ?? []
  return `${error.name}: ${error.message}${location === undefined ? '' : `, in ${location}`}`
}
