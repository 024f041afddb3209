/**
 * Common clients and the CLI's generator write for minutes, as fast as their records are
 * acknowledged.
 */
import { execFile, spawn } from 'node:child_process'
import { closeSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { runConsume } from 'trimaran/perf'
import type { Address } from './client.ts'
import { buildGoProgram } from './go-program.ts'
import { bootstrapOf, megabytesPerSecond, produceTo } from './load.ts'
import type { BenchContext } from './measurement.ts'
import type { HeadlineKey } from './subjects.ts'

const run = promisify(execFile)
export const recordBytes = 1024
/** Each rate is the mean over this time. */
export const stretchMs = 10_000
/** The number of intervals in each round. */
export const stretchCount = 3
const stretchSeconds = stretchMs / 1000

export interface Load {
  readonly name: string
  /** The row of the first table that shows its rate. */
  readonly headline?: HeadlineKey
  readonly usualRounds: number
  /** The minimum ratio of Trimaran's rate to the comparison cluster's. */
  readonly ratioMin: number
  /** Resolves with the MB/s of each interval. */
  produce(brokers: readonly Address[], topic: string): Promise<readonly number[]>
}

/**
 * Returns the requested loads whose tools are installed. Only the first one starts on an idle disk,
 * so the least disk-dependent load runs first.
 */
export async function loadsOf(context: BenchContext): Promise<readonly Load[]> {
  const [hasGo, hasKcat] = await Promise.all([isThere('go', 'version'), isThere('kcat', '-V')])
  const absent = [
    ...(hasGo ? [] : ['franz-go (Go is not installed)']),
    ...(hasKcat ? [] : ['kcat (not installed)']),
    ...(context.perfTest === null ? ["Apache's producer (requires --perf-test)"] : []),
  ]
  if (absent.length > 0) context.progress(`skipped: ${absent.join(', ')}`)
  const { loads, perfTest: command } = context
  return [
    ...(hasKcat && loads.includes('kcat') ? [kcat(writeLines(context))] : []),
    ...(command !== null && loads.includes('apache') ? [perfTest(command, context)] : []),
    ...(loads.includes('perf') ? [generator] : []),
    ...(hasGo && loads.includes('franz-go')
      ? [franzGo(await buildGoProgram(context, 'load'))]
      : []),
  ]
}

export const isThere = (command: string, argument: string): Promise<boolean> =>
  run(command, [argument]).then(
    () => true,
    () => false,
  )

const franzGo = (program: string): Load => ({
  name: 'three franz-go clients',
  headline: 'franzGo',
  usualRounds: 2,
  ratioMin: 1.3,
  async produce(brokers, topic) {
    const seconds = stretchCount * stretchSeconds
    const options = ['-servers', bootstrapOf(brokers), '-topic', topic, '-seconds', String(seconds)]
    const child = spawn(program, options, { stdio: ['ignore', 'pipe', 'inherit'] })
    const records: number[] = []
    for await (const line of createInterface({ input: child.stdout })) {
      const told = JSON.parse(line) as { records: number; errors: number; error?: string }
      if (told.errors > 0) throw new Error(`franz-go: ${told.errors} records failed: ${told.error}`)
      records.push(told.records)
    }
    return ratesOf(records, stretchSeconds)
  },
})

/** Converts record counts into rates, with `perStretch` counts per interval. */
function ratesOf(counts: readonly number[], perStretch: number): number[] {
  const rates: number[] = []
  for (let from = 0; from + perStretch <= counts.length; from += perStretch) {
    const count = counts.slice(from, from + perStretch).reduce((sum, each) => sum + each, 0)
    rates.push((count * recordBytes) / 1_000 / stretchMs)
  }
  return rates
}

/** kafka-producer-perf-test prints the number of records sent every five seconds. */
const perfTest = (command: string, { onEnd }: BenchContext): Load => ({
  name: "Apache's producer (perf-test)",
  headline: 'apache',
  usualRounds: 1,
  ratioMin: 1.2,
  async produce(brokers, topic) {
    // The record count is unreachably high. The first interval is dropped because the JVM is cold.
    const options = `--topic ${topic} --num-records 100000000 --record-size ${recordBytes} --throughput -1`
    const properties = `bootstrap.servers=${bootstrapOf(brokers)} acks=all enable.idempotence=true linger.ms=5 batch.size=65536`
    const child = spawn(`exec ${command} ${options} --producer-props ${properties}`, {
      shell: true,
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    // The command may be a wrapper script, so terminate both it and the JVM however the run ends.
    const end = (): void => {
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
        process.kill(-child.pid, 'SIGKILL')
    }
    onEnd(async () => end())
    const counts: number[] = []
    const wanted = (stretchCount + 1) * 2
    for await (const line of createInterface({ input: child.stdout })) {
      const sent = /^(\d+) records sent/.exec(line)?.[1]
      if (sent !== undefined) counts.push(Number(sent))
      if (counts.length >= wanted) break
    }
    end()
    if (counts.length < wanted) throw new Error(`\`${command}\` exited early`)
    return ratesOf(counts.slice(2), 2)
  },
})

const lineCount = 250_000

/** Writes unique, incompressible lines. */
function writeLines({ directory }: BenchContext): string {
  const path = join(directory, 'lines.txt')
  const file = openSync(path, 'w')
  const noise = Buffer.from(crypto.getRandomValues(new Uint8Array(48 * 1024))).toString('base64')
  for (let line = 0; line < lineCount; line++) {
    const from = (line * 31) % (noise.length - recordBytes)
    writeSync(file, `${noise.slice(from, from + recordBytes)}\n`)
  }
  closeSync(file)
  return path
}

/** Runs kcat repeatedly with a quarter of a gigabyte each time. Its startup time is included. */
const kcat = (path: string): Load => ({
  name: 'kcat',
  usualRounds: 1,
  ratioMin: 1.2,
  async produce(brokers, topic) {
    const settings = ['acks=all', 'enable.idempotence=true', 'linger.ms=5', 'batch.size=65536']
    const options = ['-P', '-q', '-b', bootstrapOf(brokers), '-t', topic, '-l', path]
    const endMs = performance.now() + stretchCount * stretchMs
    const rates: number[] = []
    while (performance.now() < endMs) {
      const startMs = performance.now()
      await run('kcat', [...options, ...settings.flatMap(setting => ['-X', setting])])
      rates.push((lineCount * recordBytes) / 1_000 / (performance.now() - startMs))
    }
    return rates
  },
})

/** The generator writes while a consumer follows it at the end of the logs. */
const generator: Load = {
  name: 'trimaran perf with a consumer',
  usualRounds: 1,
  ratioMin: 1.2,
  async produce(brokers, topic) {
    const consuming = runConsume({
      bootstrapServers: bootstrapOf(brokers),
      topics: [topic],
      fromBeginning: true,
      durationMs: stretchCount * stretchMs,
    })
    const rates: number[] = []
    for (let at = 0; at < stretchCount; at++) {
      const load = { recordSizeBytes: recordBytes, batchBytes: 64 * 1024, warmUpMs: 0 }
      rates.push(
        megabytesPerSecond(await produceTo(brokers, topic, { ...load, durationMs: stretchMs })),
      )
    }
    await consuming
    return rates
  },
}
