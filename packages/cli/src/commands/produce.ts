import type { Compression } from '@trimaran/protocol'
import { Producer, type Delay, type Delivery } from '@trimaran/client'
import { count, CliError, exitCodes } from '@trimaran/common/tool'
import { linesOf } from '@trimaran/terminal/lines'
import { dim, printJson } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientVerbOptions } from '../program/options.ts'

interface ProduceOptions extends ClientVerbOptions {
  readonly keySeparator?: string
  readonly partition?: number
  readonly acks: '0' | '1' | 'all'
  readonly compression: Compression
}

/** A line waits at most this long for others in its batch. */
const lingerMs = 5

/** Produces one record per line of standard input. The exit code is 4 if some lines were not acknowledged. */
export async function produce(topic: string, options: ProduceOptions): Promise<void> {
  await withClient(options, async client => {
    const totals = { acknowledged: 0, failed: 0, firstError: '' }
    const onDelivery = (delivery: Delivery): void => {
      if (delivery.error === null) totals.acknowledged += delivery.records.length
      else {
        totals.failed += delivery.records.length
        totals.firstError ||= `partition ${delivery.partition}: ${delivery.error}`
      }
    }
    const acks = options.acks === 'all' ? -1 : options.acks === '1' ? 1 : 0
    const producer = new Producer(client, {
      topic,
      acks,
      compression: options.compression,
      onDelivery,
      onDelay: delay => process.stderr.write(`${delayText(topic, delay)}\n`),
    })
    await producer.open()
    const startedMs = performance.now()
    try {
      await sendLines(producer, options)
    } finally {
      // If a line cannot be read, the lines before it are still sent.
      await producer.flush()
    }
    const seconds = (performance.now() - startedMs) / 1000
    if (options.json === true) printJson({ topic, ...totals, seconds })
    else if (process.stderr.isTTY === true || totals.failed > 0) {
      process.stderr.write(
        dim(
          `${count(totals.acknowledged, 'record')} ${acks === 0 ? 'sent' : 'acknowledged'} in ${seconds.toFixed(2)} s\n`,
        ),
      )
    }
    if (totals.failed > 0) {
      throw new CliError(
        `${count(totals.failed, 'record')} not acknowledged (${totals.firstError}).`,
        exitCodes.partly,
      )
    }
  })
}

function delayText(topic: string, { partition, error, leader, ...copies }: Delay): string {
  const missing = copies.replicas.filter(id => !copies.inSync.includes(id))
  const why =
    leader < 0
      ? 'it has no leader'
      : `${error}; in sync: ${copies.inSync.join(', ')}${missing.length === 0 ? '' : `, not ${missing.join(', ')}`}`
  return `${topic}-${partition} takes no records yet (${why}). Retrying…`
}

async function sendLines(producer: Producer, options: ProduceOptions): Promise<void> {
  let linger: NodeJS.Timeout | null = null
  try {
    for await (const line of linesOf(process.stdin)) {
      await producer.send(recordOf(line, options.keySeparator), options.partition)
      linger ??= setTimeout(() => {
        linger = null
        void producer.flush()
      }, lingerMs)
    }
  } finally {
    if (linger !== null) clearTimeout(linger)
    // An open pipe would keep the process alive.
    process.stdin.destroy()
  }
}

function recordOf(
  line: Buffer,
  separator: string | undefined,
): { key: Uint8Array | null; value: Uint8Array } {
  if (separator === undefined) return { key: null, value: line }
  const at = line.indexOf(separator)
  if (at >= 0) return { key: line.subarray(0, at), value: line.subarray(at + separator.length) }
  const text = line.toString()
  throw new CliError(
    `The line ${JSON.stringify(text.slice(0, 80))} has no key separator ${JSON.stringify(separator)}.`,
  )
}
