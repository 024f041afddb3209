import { closest } from 'fastest-levenshtein'
import { compressions, type Compression } from '@trimaran/protocol'
import { isSecurityProperty } from '@trimaran/client/security'
import type { ProduceOptions } from '@trimaran/perf'
import { CliError, UsageError } from '@trimaran/common/tool'

type Properties = Partial<
  Pick<
    ProduceOptions,
    | 'acks'
    | 'batchBytes'
    | 'lingerMs'
    | 'compression'
    | 'idempotence'
    | 'maxInFlight'
    | 'clientId'
    | 'bootstrapServers'
    | 'requestTimeoutMs'
    | 'deliveryTimeoutMs'
    | 'retryBackoffMs'
  >
>

const invalidValue = (key: string, value: string, allowed: string): CliError =>
  new UsageError(`${key} must be ${allowed}, not "${value}".`)

function parseInteger(key: string, value: string): number {
  if (!/^\d+$/.test(value)) throw invalidValue(key, value, 'a whole number')
  return Number(value)
}

function oneOf<T>(key: string, value: string, values: Readonly<Record<string, T>>): T {
  if (!Object.hasOwn(values, value))
    throw invalidValue(key, value, Object.keys(values).join(' or '))
  return values[value] as T
}

const codecs = Object.fromEntries(compressions.map(codec => [codec, codec])) as Record<
  string,
  Compression
>

/** The Kafka producer properties that the load generator supports. */
const properties: Readonly<Record<string, (key: string, value: string) => Properties>> = {
  acks: (key, value) => ({ acks: oneOf(key, value, { all: -1, '-1': -1, 0: 0, 1: 1 } as const) }),
  'batch.size': (key, value) => ({ batchBytes: parseInteger(key, value) }),
  'linger.ms': (key, value) => ({ lingerMs: parseInteger(key, value) }),
  'compression.type': (key, value) => ({ compression: oneOf(key, value, codecs) }),
  'enable.idempotence': (key, value) => ({
    idempotence: oneOf(key, value, { true: true, false: false }),
  }),
  'max.in.flight.requests.per.connection': (key, value) => ({
    maxInFlight: parseInteger(key, value),
  }),
  'client.id': (_key, value) => ({ clientId: value }),
  'bootstrap.servers': (_key, value) => ({ bootstrapServers: value }),
  'request.timeout.ms': (key, value) => ({ requestTimeoutMs: parseInteger(key, value) }),
  'delivery.timeout.ms': (key, value) => ({ deliveryTimeoutMs: parseInteger(key, value) }),
  'retry.backoff.ms': (key, value) => ({ retryBackoffMs: parseInteger(key, value) }),
}

export const isProducerProperty = (key: string): boolean => Object.hasOwn(properties, key)

/**
 * Parses `key=value` lines, skipping security properties. An unknown key is an error, because a
 * silently ignored setting would make the benchmark misleading.
 */
export function producerProperties(lines: readonly string[]): Properties {
  return Object.assign(
    {},
    ...lines
      .filter(line => !isSecurityProperty(line))
      .map(line => {
        const index = line.indexOf('=')
        if (index < 1) throw new UsageError(`"${line}" is not a property; expected key=value.`)
        const key = line.slice(0, index)
        const read = Object.hasOwn(properties, key) ? properties[key] : undefined
        if (read === undefined) {
          throw new UsageError(
            `The load generator has no producer property "${key}". Did you mean ${closest(key, Object.keys(properties))}? Supported properties: ${Object.keys(properties).join(', ')}.`,
          )
        }
        return read(key, line.slice(index + 1))
      }),
  ) as Properties
}
