/** Runs Apache's integration tests of Kafka Streams against external clusters. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { must } from '@trimaran/common'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startApacheCluster } from '../../../support/apache-cluster.ts'
import { CliCluster, type Settings } from '../../../support/cli-cluster.ts'
import { copyJars } from '../../../support/java.ts'
import { Running, runOk, within } from '../../../support/run.ts'

/** The newest release whose integration tests are on Maven Central. */
export const testsVersion = '4.3.1'
export const classTimeoutMs = 1_200_000
const testPackage = 'org.apache.kafka.streams.integration'

/** Apache's tests rely on these broker settings, unless they override them. */
const defaultSettings: Settings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.min.session.timeout.ms': '100',
  'offsets.topic.num.partitions': '5',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '5',
  'transaction.state.log.replication.factor': '1',
}

export type Protocol = 'classic' | 'streams'

export interface Selection {
  readonly system: keyof typeof systems
  readonly className: string
  readonly protocol: Protocol
  /** The default is every method of the class. */
  readonly methods?: readonly string[]
}

export interface Result {
  /** Empty if the setup or teardown of the class failed. */
  readonly method: string
  readonly variant: string
  readonly status: 'SUCCESSFUL' | 'FAILED' | 'ABORTED' | 'SKIPPED'
  /** The stack trace, or the reason for skipping. */
  readonly detail: string
}

type RunnerEvent =
  | { readonly event: 'start'; readonly nodes: number; readonly settings: Settings }
  | { readonly event: 'stop' }
  | ({ readonly event: 'result' } & Result)

interface ExternalCluster {
  readonly bootstrapServers: string
  stop(): Promise<void>
}

const systems = {
  async Trimaran(nodes: number, settings: Settings): Promise<ExternalCluster> {
    const cluster = await CliCluster.up({ port: await allocatePorts(), nodes, settings })
    return { bootstrapServers: cluster.bootstrapServers, stop: () => cluster.down() }
  },
  Kafka: (nodes: number, settings: Settings): Promise<ExternalCluster> =>
    startApacheCluster(
      nodes,
      Object.entries(settings).map(([key, value]) => `${key}=${value}`),
    ),
}

/** Our classes come first, so that they replace Apache's `EmbeddedKafkaCluster`. */
const classPathOf = (directory: string): string =>
  [join(directory, 'classes'), join(directory, 'jars', '*')].join(delimiter)

/** Downloads the tests into `directory`, and compiles the runner there. */
export async function buildRunner(directory: string): Promise<void> {
  const source = (name: string): string => join(import.meta.dirname, name)
  await copyJars(source('pom.xml'), join(directory, 'jars'), { 'kafka.version': testsVersion })
  const classes = join(directory, 'classes')
  const services = join(classes, 'META-INF', 'services')
  mkdirSync(services, { recursive: true })
  const extension = join(services, 'org.junit.jupiter.api.extension.Extension')
  writeFileSync(extension, `${testPackage}.utils.Runner\n`)
  const sources = ['Runner.java', 'EmbeddedKafkaCluster.java'].map(source)
  await runOk('javac', ['-proc:none', '-cp', classPathOf(directory), '-d', classes, ...sources])
}

/** Starts a new cluster whenever a test asks for one. `logFile` is the log of the clients. */
export async function runClass(
  directory: string,
  { system, className, protocol, methods = [] }: Selection,
): Promise<{ readonly results: readonly Result[]; readonly logFile: string }> {
  const scratch = mkdtempSync(join(directory, `${className}-`))
  const options = [
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    `-Djava.io.tmpdir=${scratch}`,
    `-Dlog4j2.configurationFile=${join(import.meta.dirname, 'log4j2.properties')}`,
  ]
  const main = [`${testPackage}.utils.Runner`, `${testPackage}.${className}`, protocol, ...methods]
  const java = new Running('java', [...options, '-cp', classPathOf(directory), ...main], {
    cwd: scratch,
    streamsStdout: true,
  })
  const results: Result[] = []
  const clusters: ExternalCluster[] = []
  const serve = async (): Promise<void> => {
    for await (const line of createInterface({ input: must(java.child.stdout, 'a pipe') })) {
      const message = JSON.parse(line) as RunnerEvent
      if (message.event === 'result') {
        results.push(message)
      } else if (message.event === 'start') {
        const settings = { ...defaultSettings, ...message.settings }
        const cluster = await systems[system](message.nodes, settings)
        clusters.push(cluster)
        await java.write(`${cluster.bootstrapServers}\n`)
      } else {
        await clusters.pop()?.stop()
        await java.write('stopped\n')
      }
    }
    const { code, stderr } = await java.outcome()
    if (code !== 0) throw new Error(`the runner ended with ${code}:\n${stderr.slice(-4000)}`)
  }
  try {
    await within(serve(), classTimeoutMs, `${className} did not end`)
  } finally {
    await java.kill()
    for (const cluster of clusters) await cluster.stop()
  }
  return { results, logFile: join(scratch, 'client.log') }
}
