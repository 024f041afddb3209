import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createConnection, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import kafkajs from 'kafkajs'
import type { Kafka } from 'kafkajs'
import { docker, dockerCompose } from '../../../support/docker.ts'
import { until, type Outcome } from '../../../support/run.ts'
import type { Published, Service } from './published.ts'

interface Address {
  readonly host: string
  readonly port: number
}

/**
 * Other images keep their data at these paths. With a volume there, the data outlive the container.
 */
const dataPath = /:\/(?:bitnami|kafka|var\/lib\/kafka)/
const servesWithinMs = 60_000

/** Runs a published compose file with another `image:` and with free ports of this machine. */
export class ComposeProject {
  readonly #file: Published
  readonly #directory = mkdtempSync(join(tmpdir(), 'trimaran-compose-'))
  /** Maps each port in the file to a port of this machine. */
  readonly #ports = new Map<number, number>()
  readonly #name: string

  constructor(name: string, file: Published, firstPort: number) {
    this.#name = name
    this.#file = file
    const services = Object.entries(file.services).map(([service, settings]) => [
      service,
      { image: 'trimaran:latest', ...settings, ports: this.#mapped(settings, firstPort) },
    ])
    const volumes = Object.fromEntries((file.volumes ?? []).map(volume => [volume, {}]))
    const compose = { version: '3.7', services: Object.fromEntries(services), volumes }
    writeFileSync(join(this.#directory, 'docker-compose.json'), JSON.stringify(compose))
    for (const [path, text] of Object.entries(file.files ?? {})) {
      mkdirSync(dirname(join(this.#directory, path)), { recursive: true })
      writeFileSync(join(this.#directory, path), text, { mode: 0o755 })
    }
  }

  #mapped({ ports = [] }: Service, firstPort: number): string[] {
    return ports.map(each => {
      const [host = '', inner = host] = each.split(':')
      if (!each.includes(':')) return inner
      this.#ports.set(Number(host), firstPort + this.#ports.size)
      return `${this.#ports.get(Number(host))}:${inner}`
    })
  }

  get first(): string {
    return Object.keys(this.#file.services)[0] ?? ''
  }

  get hasVolume(): boolean {
    const { volumes = [] } = this.#file.services[this.first] ?? {}
    return volumes.some(volume => dataPath.test(volume))
  }

  compose(...args: readonly string[]): Promise<Outcome> {
    const file = join(this.#directory, 'docker-compose.json')
    return dockerCompose(['-p', this.#name, '-f', file, ...args])
  }

  /** Runs a program in the first container, as `docker exec` would. */
  async exec(...args: readonly string[]): Promise<string> {
    const [id = ''] = await this.#containers(`com.docker.compose.service=${this.first}`)
    return docker('exec', id, ...args)
  }

  async #containers(...labels: readonly string[]): Promise<string[]> {
    const filters = [`com.docker.compose.project=${this.#name}`, ...labels]
    const ids = await docker('ps', '-q', ...filters.flatMap(each => ['--filter', `label=${each}`]))
    return ids.split('\n')
  }

  async logs(): Promise<string> {
    return (await this.compose('logs', '--no-color')).stdout
  }

  /** Removes the containers and their volumes. */
  async remove(): Promise<void> {
    await this.compose('down', '-v', '-t', '3', '--remove-orphans')
    rmSync(this.#directory, { recursive: true, force: true })
  }

  /**
   * Returns a client on this machine. It can use the ports that the file names, and the names of
   * the containers.
   */
  async client(): Promise<Kafka> {
    const ids = await this.#containers()
    const format =
      '{{.Name}} {{.Config.Hostname}} {{index .Config.Labels "com.docker.compose.service"}} ' +
      '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}'
    const containers = (await docker('inspect', '--format', format, ...ids))
      .split('\n')
      .map(line => line.replace('/', '').split(' '))
    const toLocalAddress = ({ host, port }: Address): Address => {
      const address = containers.find(names => names.slice(0, 3).includes(host))?.[3]
      if (address !== undefined) return { host: address, port }
      return { host: '127.0.0.1', port: this.#ports.get(port) ?? port }
    }
    return new kafkajs.Kafka({
      clientId: 'outside',
      brokers: [`${this.first}:${this.#innerPort()}`],
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 1000,
      retry: { initialRetryTime: 50, maxRetryTime: 1000, retries: 30 },
      socketFactory: ({ host, port, onConnect }): Socket =>
        createConnection(toLocalAddress({ host, port }), onConnect),
    })
  }

  #innerPort(): string {
    return this.#file.services[this.first]?.ports?.[0]?.split(':').at(-1) ?? '9092'
  }

  async whenTopic(topic: string): Promise<void> {
    const kafka = await this.client()
    const admin = kafka.admin()
    await admin.connect()
    const topicExists = async (): Promise<boolean> => (await admin.listTopics()).includes(topic)
    await until(`the topic ${topic} is there`, topicExists, servesWithinMs).finally(() =>
      admin.disconnect(),
    )
  }
}

export async function write(kafka: Kafka, topic: string, value: string): Promise<void> {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value }] })
  await producer.disconnect()
}

/** Returns the value of the topic's first record. */
export async function read(kafka: Kafka, topic: string): Promise<string | undefined> {
  const consumer = kafka.consumer({ groupId: 'reader', maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const value = await new Promise<string | undefined>((resolve, reject) => {
    consumer
      .run({ eachMessage: async ({ message }) => resolve(message.value?.toString()) })
      .catch(reject)
  })
  await consumer.disconnect()
  return value
}
