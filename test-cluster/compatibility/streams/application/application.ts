/** Runs instances of Counter.java on one cluster, and checks their results. */
import assert from 'node:assert/strict'
import { mkdtempSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { must, Prng } from '@trimaran/common'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { onTestFinished } from 'vitest'
import { copyJars } from '../../../support/java.ts'
import { Running, runOk, until } from '../../../support/run.ts'
import { TransactionProbe } from '../../../support/transaction-probe.ts'

export const partitionCount = 6
/** One subtopology splits the lines, and the other counts the words in a store. */
const taskCount = 2 * partitionCount
/** An instance may have to wait for a session timeout and restore its state. */
const progressTimeoutMs = 180_000
const pollPauseMs = 250
const words = Array.from({ length: 60 }, (_, at) => `word${at}`)
const wordsPerLine = 3
const linesPerWrite = 30
const prng = new Prng(1)

interface QueryResult {
  /** The source partitions of each instance's tasks. */
  readonly endpoints: Record<string, { readonly active: string[]; readonly standby: string[] }>
  /** The instance with the active task of each word, followed by those with standby tasks. */
  readonly owners: Record<string, string[]>
  /** The counts in this instance's own stores. */
  readonly counts: Record<string, number | null>
}

export interface Topics {
  readonly input: string
  /** This is also the application ID. */
  readonly output: string
}

const textOf = (bytes: Uint8Array | null): string => Buffer.from(bytes ?? []).toString()

/** Downloads Kafka Streams into `directory`, and compiles the application there. */
export async function buildApplication(directory: string): Promise<void> {
  const pom = join(import.meta.dirname, '../../compat/transactions/streams/pom.xml')
  await copyJars(pom, directory, { 'kafka.version': kafkaVersion })
  const source = join(import.meta.dirname, 'Counter.java')
  await runOk('javac', ['-cp', join(directory, '*'), '-d', directory, source])
}

export class Application {
  readonly #instances = new Map<string, { java: Running; lines: AsyncIterator<string> }>()
  readonly #directory: string
  readonly #stateDirectory: string
  readonly #bootstrapServers: string
  readonly #topics: Topics
  readonly #probe: TransactionProbe

  /** `directory` was passed to `buildApplication`. Instances start without local state. */
  constructor(directory: string, bootstrapServers: string, topics: Topics) {
    this.#directory = directory
    this.#stateDirectory = mkdtempSync(join(directory, 'state-'))
    this.#bootstrapServers = bootstrapServers
    this.#topics = topics
    this.#probe = new TransactionProbe(bootstrapServers)
    onTestFinished(() => this.#probe.close())
  }

  /** An instance that starts again keeps its local state. */
  start(name: string): void {
    const { input, output } = this.#topics
    const options = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']
    options.push(`-Djava.io.tmpdir=${this.#stateDirectory}`)
    options.push('-cp', [this.#directory, join(this.#directory, '*')].join(delimiter))
    const args = [this.#bootstrapServers, input, output, join(this.#stateDirectory, name), name]
    const java = new Running('java', [...options, 'Counter', ...args], { streamsStdout: true })
    onTestFinished(() => java.kill())
    const lines = createInterface({ input: must(java.child.stdout, 'a pipe') })
    this.#instances.set(name, { java, lines: lines[Symbol.asyncIterator]() })
  }

  async kill(name: string): Promise<void> {
    await this.#remove(name).kill()
  }

  async stop(name: string): Promise<void> {
    const java = this.#remove(name)
    java.end()
    const { code, stderr } = await java.outcome(progressTimeoutMs)
    assert.equal(code, 0, stderr.slice(-4000))
  }

  #remove(name: string): Running {
    const { java } = must(this.#instances.get(name), 'a running instance')
    java.assertAlive()
    this.#instances.delete(name)
    return java
  }

  async write(lineCount: number): Promise<void> {
    const randomLine = () =>
      Array.from({ length: wordsPerLine }, () => words[prng.between(0, words.length - 1)]).join(' ')
    await this.#probe.write(this.#topics.input, Array.from({ length: lineCount }, randomLine))
  }

  /** Writes input continuously while `work` runs. */
  async underLoad(work: () => Promise<void>): Promise<void> {
    const done = new AbortController()
    const load = async (): Promise<void> => {
      while (!done.signal.aborted) {
        await this.write(linesPerWrite)
        await sleep(pollPauseMs)
      }
    }
    await Promise.all([load(), work().finally(() => done.abort())])
  }

  /** Waits until every task has committed the input that was written before the call. */
  async untilProcessed(): Promise<void> {
    const expected = await this.#inputCounts()
    const reader = await this.#probe.reader(this.#topics.output)
    const counts = new Map<string, number>()
    const hasCaughtUp = async (): Promise<boolean> => {
      for (const { java } of this.#instances.values()) java.assertAlive()
      for (const { key, value } of await reader.poll())
        counts.set(textOf(key), Number(textOf(value)))
      return words.every(word => (counts.get(word) ?? 0) >= expected[word])
    }
    await until('the input is counted', hasCaughtUp, progressTimeoutMs, pollPauseMs)
  }

  /**
   * Waits until all instances agree that each has an equal share of the active tasks, and that each
   * store has a standby on another instance.
   */
  async untilBalanced(): Promise<void> {
    const names = [...this.#instances.keys()].toSorted()
    const check = async (): Promise<void> => {
      const results = [...(await this.#query()).values()]
      const { endpoints, owners } = results[0]
      for (const each of results)
        assert.deepEqual([each.endpoints, each.owners], [endpoints, owners])
      assert.deepEqual(Object.keys(endpoints).toSorted(), names)
      const active = names.map(name => endpoints[name].active)
      assert.equal(new Set(active.flat()).size, taskCount)
      for (const tasks of active) assert.equal(tasks.length, taskCount / names.length)
      assert.equal(names.flatMap(name => endpoints[name].standby).length, partitionCount)
      for (const word of words) assert.equal(new Set(owners[word]).size, 2)
    }
    await this.#retry(check)
  }

  /** Checks that the active and the standby store that each word's metadata names are exact. */
  async assertExactStores(): Promise<void> {
    const expected = await this.#inputCounts()
    await this.#retry(async () => {
      const results = await this.#query()
      for (const { owners } of results.values()) {
        for (const word of words) {
          const counts = owners[word].map(name => results.get(name)?.counts[word])
          assert.deepEqual({ word, counts }, { word, counts: [expected[word], expected[word]] })
        }
      }
    })
  }

  /** Checks that the committed output counts each word from 1 to its total, and returns the sum. */
  async assertExactOutput(): Promise<number> {
    const expected = await this.#inputCounts()
    const records = await this.#probe.records(this.#topics.output)
    const byWord = Map.groupBy(records, ({ key }) => textOf(key))
    assert.deepEqual([...byWord.keys()].toSorted(), words.toSorted())
    for (const [word, updates] of byWord) {
      const counts = updates.map(({ value }) => Number(textOf(value)))
      const increments = Array.from({ length: expected[word] }, (_, at) => at + 1)
      assert.deepEqual({ word, counts }, { word, counts: increments })
    }
    return records.length
  }

  /** Repeats a check until it passes, but fails at once if an instance has ended. */
  async #retry(check: () => Promise<void>): Promise<void> {
    const deadlineMs = performance.now() + progressTimeoutMs
    for (;;) {
      for (const { java } of this.#instances.values()) java.assertAlive()
      try {
        return await check()
      } catch (error) {
        if (performance.now() > deadlineMs) throw error
      }
      await sleep(pollPauseMs)
    }
  }

  async #query(): Promise<Map<string, QueryResult>> {
    const results = new Map<string, QueryResult>()
    for (const [name, { java, lines }] of this.#instances) {
      await java.write(`${words.join(' ')}\n`)
      const result = JSON.parse((await lines.next()).value) as QueryResult | null
      if (result === null) throw new Error(`${name} is rebalancing:\n${java.stderr.slice(-4000)}`)
      results.set(name, result)
    }
    return results
  }

  async #inputCounts(): Promise<Record<string, number>> {
    const counts = Object.fromEntries(words.map(word => [word, 0]))
    for (const line of await this.#probe.values(this.#topics.input))
      for (const word of line.split(' ')) counts[word] += 1
    return counts
  }
}
