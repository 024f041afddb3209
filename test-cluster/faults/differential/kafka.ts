import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { smallJvm } from '../../support/apache-programs.ts'
import { apache } from '../../support/apache.ts'
import { Running, runOk, until } from '../../support/run.ts'
import { clusterId, type Product, stepTimeoutMs, writeProperties } from './cluster.ts'
import { brokerPort, controllerPort } from './network.ts'

export async function kafkaProduct(jars: string, cacheDirectory: string): Promise<Product> {
  const [, found] = /kafka-clients-(\S+)\.jar/.exec(readdirSync(jars).join(' ')) ?? []
  const version = must(found, `kafka-clients in ${jars}`)
  const cache = join(cacheDirectory, version)
  const classArchive = join(cache, 'classes.jsa')
  const formatted = join(cache, 'formatted')
  const server = [
    ...smallJvm.split(' '),
    '-Xmx512m',
    '-Xmn128m',
    '-XX:-UsePerfData',
    '-Dlog4j2.level=INFO',
    '-cp',
    `${jars}/*`,
    'kafka.Kafka',
  ]

  /** Runs one node once, for a formatted directory and a class archive that all others reuse. */
  async function fillCache(): Promise<void> {
    const configFile = join(cache, 'server.properties')
    rmSync(cache, { recursive: true, force: true })
    mkdirSync(cache, { recursive: true })
    writeProperties(configFile, {
      'node.id': 1,
      'process.roles': 'broker,controller',
      listeners: `PLAINTEXT://127.0.0.1:${brokerPort},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'log.dirs': join(cache, 'data'),
    })
    await apache('kafka-storage', ['format', '-t', clusterId, '-c', configFile])
    cpSync(join(cache, 'data'), formatted, { recursive: true })
    const archive = `-XX:ArchiveClassesAtExit=${classArchive}`
    const node = new Running('java', [archive, ...server, configFile])
    const hasStarted = (): boolean => {
      node.assertAlive()
      return node.stdout.includes('Kafka Server started')
    }
    await until('Kafka has started', hasStarted, stepTimeoutMs, 250)
    node.child.kill('SIGTERM')
    await node.outcome(stepTimeoutMs)
  }

  if (!existsSync(classArchive)) await fillCache()
  return {
    version,
    async format({ id, dataDirectory, logDirs }) {
      await runOk('cp', ['-a', formatted, dataDirectory])
      for (const directory of logDirs) {
        mkdirSync(directory, { recursive: true })
        writeProperties(join(directory, 'meta.properties'), {
          version: 1,
          'cluster.id': clusterId,
          'node.id': id,
          'directory.id': randomBytes(16).toString('base64url'),
        })
      }
    },
    serverCommand: file => ['java', `-XX:SharedArchiveFile=${classArchive}`, ...server, file],
    tool: async (name, args) => (await apache(name, args)).stdout,
    // Apache publishes no Helm chart, so its deployment has the broker's defaults.
    deploymentSettings: async () => ({}),
  }
}
