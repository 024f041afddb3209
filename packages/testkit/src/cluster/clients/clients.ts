import { ClusterError, waitAtMost } from '@trimaran/common'
import {
  type Credentials,
  forConfluent,
  forTrimaranClient,
  forPlatformatic,
} from '@trimaran/local-cluster/secure/credentials'
import { realClock } from '../../support/real-clock.ts'
import { withChecks } from '../api/checks.ts'
import { confluentConsumerDefaults } from './confluent.ts'
import { ConsumerErrors } from './consumer-errors.ts'
import { instanceContext } from './instance-context.ts'
import { createClosableConsumer } from './kafkajs-consumer.ts'
import { preventKafkajsFetchLoop, silentLogCreator } from './kafkajs-fetch-loop.ts'

/** The options that `connect` supplies to every client, under the names that its library uses. */
interface CommonOptions {
  readonly clientId: string
  readonly bootstrapBrokers: string[]
}

/** Selects the user that a client authenticates as on a secured cluster. Defaults to `admin`. */
interface AuthenticateAs {
  /** The name of one of the cluster's users, or an explicit username and password. */
  readonly as?: string | { readonly username: string; readonly password: string }
}

/**
 * A string literal in the constraint stops the compiler from widening an option such as
 * `groupProtocol: 'consumer'` to `string`. A `const` type parameter would also make arrays
 * read-only, which the clients reject.
 */
interface LiteralHint {
  readonly [option: string]: '' | LiteralHint
}

/** Creates a client of a supported library from its class and optional extra options. */
export interface Connect {
  /** Overload for `ShareConsumer` from `trimaran/client`. */
  <
    Client extends { readonly acknowledge: unknown },
    Options extends { readonly bootstrapServers: string },
  >(
    Class: new (options: Options) => Client,
    overrides: Omit<Options, 'bootstrapServers'> & AuthenticateAs,
  ): Client
  /** Overload for `Producer`, `Consumer` and `Admin` from `@platformatic/kafka`. */
  <Client, Options extends object | LiteralHint>(
    Class: new (options: Options & CommonOptions) => Client,
    overrides?: Options & AuthenticateAs,
  ): Client
  /** Overload for `Kafka` from kafkajs or Confluent's client. */
  <Client, Options extends object>(
    Class: new (options: Options) => Client,
    overrides?: Partial<Options> & AuthenticateAs,
  ): Client
}

type Fields = Record<string, unknown>
type CloseFunction = () => Promise<unknown>

/** kafkajs log levels. */
const logNothing = 0
const logEverything = 5

const silentLogOptions = (): object => ({ logLevel: logEverything, logCreator: silentLogCreator })

/** Closing a client may hang when its node is dead, and must not delay the test. */
const closeTimeoutMs = 2000

/**
 * Many quick retries: a failover takes about 100 ms, so a producer finds the new leader, while a
 * permanent error still surfaces within a few seconds.
 */
const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 20 }

/**
 * The defaults of kafkajs in production. With NODE_ENV=test, which vitest and Jest set, it uses 15
 * retries instead, and survives a failover that it would not survive in production.
 */
const kafkajsProductionRetry = {
  initialRetryTime: 300,
  maxRetryTime: 30_000,
  factor: 0.2,
  multiplier: 2,
  retries: 5,
}

/**
 * A kafkajs consumer rediscovers its coordinator only after exhausting its retries, so it gets few
 * of them. It then joins as a new member, and the rebalance waits for the old member's session to
 * expire.
 */
const kafkajsConsumerDefaults = {
  sessionTimeout: 2000,
  heartbeatInterval: 200,
  maxWaitTimeInMs: 50,
  retry: { ...retry, retries: 5 },
}

const platformaticDefaults = {
  retries: 20,
  retryDelay: 50,
  sessionTimeout: 2000,
  rebalanceTimeout: 10_000,
  heartbeatInterval: 200,
  maxWaitTime: 50,
}

interface ClusterEndpoint {
  readonly brokers: string[]
  readonly timing: 'fast' | 'kafka'
  credentials(user?: AuthenticateAs['as']): Credentials
}

/** Creates clients with test-friendly settings, and closes them together. */
export class Clients {
  readonly errors = new ConsumerErrors()
  readonly #cluster: ClusterEndpoint
  #closers: CloseFunction[] = []
  #closed: Promise<void> = Promise.resolve()

  constructor(cluster: ClusterEndpoint) {
    this.#cluster = cluster
    preventKafkajsFetchLoop()
    withChecks(this)
  }

  readonly connect: Connect = <Client>(
    Class: new (options: never) => Client,
    given: object = {},
  ): Client => {
    if (typeof Class !== 'function')
      throw new ClusterError('BAD_CONFIG', `connect: ${String(Class)} is not a class; ${examples}`)
    const methods = Class.prototype as Fields
    const { as: user, ...overrides }: AuthenticateAs = given ?? {}
    const { brokers } = this.#cluster
    const credentials = this.#cluster.credentials(user)
    const clientId = 'test'
    const isFast = this.#cluster.timing === 'fast'
    if (isFast) instanceContext.getStore()?.onShortRetries()
    if (hasAll(methods, ['producer', 'consumer', 'admin'])) {
      // Only the kafkajs class has `logger`. Confluent's takes the same options nested under
      // `kafkaJS`.
      const isKafkajs = typeof methods['logger'] === 'function'
      const common = { clientId, brokers, ...(isFast && { retry }) }
      const options = isKafkajs
        ? deepMerge(
            {
              retry: kafkajsProductionRetry,
              ...common,
              ...credentials.kafkajs,
              ...('logLevel' in overrides ? {} : silentLogOptions()),
            },
            overrides,
          )
        : deepMerge(
            deepMerge({ kafkaJS: { ...common, logLevel: logNothing } }, forConfluent(credentials)),
            overrides,
          )
      return this.#trackClients(new Class(options as never), { isKafkajs, isFast }, options)
    }
    if (hasAll(methods, ['close', 'listApis', 'metadata'])) {
      const secured = deepMerge(forPlatformatic(credentials), overrides)
      const options = {
        clientId,
        bootstrapBrokers: brokers,
        ...(isFast && platformaticDefaults),
        ...secured,
      }
      const client = new Class(options as never)
      // A client with open streams closes only with `force`. The other clients have no such
      // parameter.
      const isForced = (methods['close'] as CloseFunction).length > 1
      this.#closers.push(() => call(client, 'close', ...(isForced ? [true] : [])))
      return client
    }
    if (hasAll(methods, ['poll', 'acknowledge', 'close'])) {
      const connectionOptions = {
        clientId,
        bootstrapServers: brokers.join(),
        security: forTrimaranClient(credentials),
        ...(isFast && { maxWaitMs: 50 }),
      }
      const client = new Class({ ...connectionOptions, ...overrides } as never)
      this.#closers.push(() => call(client, 'close'))
      return client
    }
    throw new ClusterError(
      'BAD_CONFIG',
      `connect: ${Class.name} is not a supported client class; ${examples}. Connect other clients to cluster.brokers directly`,
    )
  }

  /** Resolves when all clients are closed, or after two seconds. */
  close(): Promise<void> {
    this.#closed = Promise.all([this.#closed, this.#closeOpenClients()]).then(() => {})
    return this.#closed
  }

  async #closeOpenClients(): Promise<void> {
    const closers = this.#closers
    this.#closers = []
    if (closers.length === 0) return
    await waitAtMost(realClock, closeTimeoutMs, Promise.allSettled(closers.map(close => close())))
    this.errors.clear()
  }

  /**
   * `Kafka` has no connections of its own, so track the clients that it creates in order to close
   * them.
   */
  #trackClients<Client>(
    kafka: Client,
    { isKafkajs, isFast }: { readonly isKafkajs: boolean; readonly isFast: boolean },
    common: Fields,
  ): Client {
    const consumerDefaults = (options: object): object =>
      isKafkajs ? kafkajsConsumerDefaults : confluentConsumerDefaults(deepMerge(common, options))
    const factories = kafka as Fields
    for (const kind of ['producer', 'consumer', 'admin']) {
      const create = (factories[kind] as (options?: object) => unknown).bind(kafka)
      factories[kind] = (options?: object) => {
        const defaults = kind === 'consumer' && isFast ? consumerDefaults(options ?? {}) : {}
        const merged = deepMerge(defaults, options ?? {})
        const { client, close } =
          kind === 'consumer' && isKafkajs
            ? createClosableConsumer(create, merged, common['retry'])
            : withDisconnect(create(merged))
        this.#closers.push(close)
        if (kind === 'consumer') this.errors.watch(client, extractGroupId(options), isKafkajs)
        return client
      }
    }
    return kafka
  }
}

const examples = 'pass Kafka from kafkajs, or Producer, Consumer or Admin from @platformatic/kafka'

function extractGroupId(options: object = {}): string {
  const { groupId, kafkaJS, 'group.id': librdkafkaGroupId } = options as Fields
  return String(groupId ?? (kafkaJS as Fields | undefined)?.['groupId'] ?? librdkafkaGroupId)
}

const hasAll = (methods: Fields | undefined, names: readonly string[]): boolean =>
  names.every(name => typeof methods?.[name] === 'function')

const call = async (client: unknown, method: string, ...args: unknown[]): Promise<unknown> =>
  ((client as Fields)[method] as (...args: unknown[]) => unknown)(...args)

const withDisconnect = (client: unknown) => ({ client, close: () => call(client, 'disconnect') })

/** The prototype is not compared with Object.prototype, since Jest gives each test file its own. */
function isPlain(value: unknown): value is Fields {
  if (typeof value !== 'object' || value === null) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

/**
 * Deep merge in which the caller's options win: `{ retry: { retries: 0 } }` keeps the default
 * backoff.
 */
function deepMerge(defaults: object, overrides: object): Fields {
  const all: Fields = { ...defaults }
  for (const [key, value] of Object.entries(overrides)) {
    const defaultValue = all[key]
    all[key] = isPlain(defaultValue) && isPlain(value) ? deepMerge(defaultValue, value) : value
  }
  return all
}
