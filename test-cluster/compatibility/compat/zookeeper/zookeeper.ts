import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Kafka } from 'kafkajs'
import { copyJars } from '../../../support/java.ts'
import { cliMain, Running, runOk, until } from '../../../support/run.ts'

const small = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx128m']
export const waitTimeoutMs = 90_000

/** Apache's ZooKeeper server, from Maven Central. */
export class Zookeeper {
  readonly address: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'trimaran-zookeeper-'))
  #server: Running | null = null

  private constructor(host: string, port: number) {
    this.address = `${host}:${port}`
    const settings = [
      `dataDir=${this.#path('data')}`,
      `clientPortAddress=${host}`,
      `clientPort=${port}`,
    ]
    writeFileSync(this.#path('zoo.cfg'), [...settings, 'admin.enableServer=false', ''].join('\n'))
  }

  static async install(host: string, port: number): Promise<Zookeeper> {
    const zookeeper = new Zookeeper(host, port)
    await copyJars(join(import.meta.dirname, 'pom.xml'), zookeeper.#path('jars'), {})
    return zookeeper
  }

  /** Returns immediately, so brokers must wait for ZooKeeper themselves. */
  start(): void {
    this.#server ??= new Running(
      'java',
      this.#java('server.ZooKeeperServerMain', this.#path('zoo.cfg')),
    )
  }

  async stop(): Promise<void> {
    await this.#server?.kill()
    this.#server = null
  }

  async loseData(): Promise<void> {
    await this.stop()
    rmSync(this.#path('data'), { recursive: true, force: true })
  }

  /** Types commands into ZooKeeper's own shell, and returns what it prints. */
  async zkCli(...commands: readonly string[]): Promise<string> {
    const shell = new Running(
      'java',
      this.#java('ZooKeeperMain', '-server', this.address, '-waitforconnection'),
    )
    await shell.write([...commands, 'quit', ''].join('\n'))
    shell.end()
    return (await shell.outcome(waitTimeoutMs)).stdout
  }

  async remove(): Promise<void> {
    await this.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #path(name: string): string {
    return join(this.#directory, name)
  }

  #java(main: string, ...args: readonly string[]): string[] {
    return [...small, '-cp', `${this.#path('jars')}/*`, `org.apache.zookeeper.${main}`, ...args]
  }
}

/** Waits until these brokers serve and all of them vote. Returns the id of their cluster. */
export async function whenFormed(
  kafka: Kafka,
  server: string,
  ids: readonly number[],
): Promise<string> {
  const admin = kafka.admin()
  const clusterId = await until(
    `the brokers are ${ids.join(', ')}`,
    async () => {
      const cluster = await admin.describeCluster().catch(() => null)
      const found = cluster?.brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
      return found?.join() === ids.join() && cluster?.clusterId
    },
    waitTimeoutMs,
    300,
  ).finally(() => admin.disconnect())
  const status = [cliMain, 'quorum', 'status', '--json', '-b', server]
  const allVote = async (): Promise<boolean> => {
    const { replicas } = JSON.parse((await runOk(process.execPath, status)).stdout) as {
      readonly replicas: readonly { readonly role: string }[]
    }
    return replicas.filter(({ role }) => role !== 'observer').length === ids.length
  }
  await until('all brokers vote', allVote, waitTimeoutMs, 1_000)
  return clusterId
}

export async function createReplicated(kafka: Kafka, topic: string): Promise<void> {
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }] })
  await admin.disconnect()
}

/** Waits until the first partition of the topic has three replicas in sync, and returns them. */
export function whenInSync(kafka: Kafka, topic: string): Promise<readonly number[]> {
  const admin = kafka.admin()
  const inSync = async (): Promise<number[] | false> => {
    const found = await admin.fetchTopicMetadata({ topics: [topic] }).catch(() => null)
    const isr = found?.topics[0]?.partitions[0]?.isr ?? []
    return isr.length === 3 && isr.toSorted((a, b) => a - b)
  }
  const waited = until(`${topic} has three replicas in sync`, inSync, waitTimeoutMs, 300)
  return waited.finally(() => admin.disconnect())
}
