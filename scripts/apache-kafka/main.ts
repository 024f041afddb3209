#!/usr/bin/env node
/** Obtains Apache Kafka and runs its tools, for the tests that compare Trimaran with it. */
import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'

const kafkaVersion = fs.readFileSync(join(import.meta.dirname, 'version.txt'), 'utf8').trim()

const usage = `usage: scripts/apache-kafka/main.ts libs             print the directory of Kafka's jars
       scripts/apache-kafka/main.ts tool NAME ARGS…  run a tool (kafka-topics) or a Java class

KAFKA_VERSION selects the release (default: ${kafkaVersion}). Its jars are taken from KAFKA_HOME if that is
the same release. Otherwise Maven downloads them once into the user's cache directory.`

/** The main class of each tool. Its package is looked up, because it differs between releases. */
const mainClasses: Readonly<Record<string, string>> = {
  'kafka-acls': 'AclCommand',
  'kafka-broker-api-versions': 'BrokerApiVersionsCommand',
  'kafka-cluster': 'ClusterTool',
  'kafka-configs': 'ConfigCommand',
  'kafka-console-consumer': 'ConsoleConsumer',
  'kafka-console-producer': 'ConsoleProducer',
  'kafka-console-share-consumer': 'ConsoleShareConsumer',
  'kafka-consumer-groups': 'ConsumerGroupCommand',
  'kafka-consumer-perf-test': 'ConsumerPerformance',
  'kafka-delegation-tokens': 'DelegationTokenCommand',
  'kafka-delete-records': 'DeleteRecordsCommand',
  'kafka-dump-log': 'DumpLogSegments',
  'kafka-e2e-latency': 'EndToEndLatency',
  'kafka-features': 'FeatureCommand',
  'kafka-get-offsets': 'GetOffsetShell',
  'kafka-groups': 'GroupsCommand',
  'kafka-leader-election': 'LeaderElectionCommand',
  'kafka-log-dirs': 'LogDirsCommand',
  'kafka-metadata-quorum': 'MetadataQuorumCommand',
  'kafka-producer-perf-test': 'ProducerPerformance',
  'kafka-reassign-partitions': 'ReassignPartitionsCommand',
  'kafka-replica-verification': 'ReplicaVerificationTool',
  'kafka-share-consumer-perf-test': 'ShareConsumerPerformance',
  'kafka-share-groups': 'ShareGroupCommand',
  'kafka-storage': 'StorageTool',
  'kafka-topics': 'TopicCommand',
  'kafka-transactions': 'TransactionsCommand',
  'kafka-verifiable-consumer': 'VerifiableConsumer',
  'kafka-verifiable-producer': 'VerifiableProducer',
  'kafka-verifiable-share-consumer': 'VerifiableShareConsumer',
}

const version = process.env['KAFKA_VERSION'] || kafkaVersion

function fail(message: string, exitCode = 1): never {
  process.stderr.write(`${message}\n`)
  process.exit(exitCode)
}

function findJars(): string {
  const home = process.env['KAFKA_HOME']
  if (home && fs.existsSync(join(home, `libs/kafka-clients-${version}.jar`)))
    return resolve(home, 'libs')
  const cacheHome = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')
  const directory = join(cacheHome, 'trimaran', `kafka-${version}`)
  if (!fs.existsSync(directory)) download(directory)
  return directory
}

/** Renames the directory into place, so that parallel tests never see a partial download. */
function download(directory: string): void {
  const partial = `${directory}.${process.pid}`
  const args = ['-q', '-B', '-Dstyle.color=never', '-f', join(import.meta.dirname, 'pom.xml')]
  const properties = [`-Dkafka.version=${version}`, `-DoutputDirectory=${partial}`]
  const { status, error } = spawnSync(
    'mvn',
    [...args, 'dependency:copy-dependencies', ...properties],
    // Standard output belongs to the tool.
    { stdio: ['ignore', 2, 2] },
  )
  try {
    if (status === 0) fs.renameSync(partial, directory)
  } catch (cause) {
    // Another process may have finished the same download first.
    if (!fs.existsSync(directory)) throw cause
  } finally {
    fs.rmSync(partial, { recursive: true, force: true })
  }
  if (error !== undefined)
    fail(`cannot run mvn (${error.message}); install Maven, or set KAFKA_HOME to Kafka ${version}`)
  if (status !== 0) fail(`Maven could not download Kafka ${version}`)
}

function findMainClass(jars: string, tool: string): string {
  if (tool.includes('.')) return tool
  if (!Object.hasOwn(mainClasses, tool))
    fail(`unknown tool ${tool}; use a class name or one of: ${Object.keys(mainClasses).join(', ')}`)
  // A jar stores its entry names uncompressed. Tools that moved to kafka-tools may have left a
  // deprecated class in the broker's jar, so kafka-tools is searched first.
  const entry = new RegExp(`((?:org/apache/)?kafka/[a-z/]+/${mainClasses[tool]})\\.class`)
  for (const jar of fs.globSync(`kafka{-tools,_*}-${version}.jar`, { cwd: jars }).toSorted()) {
    const path = entry.exec(fs.readFileSync(join(jars, jar), 'latin1'))?.[1]
    if (path !== undefined) return path.replaceAll('/', '.')
  }
  return fail(`Kafka ${version} has no ${tool}`)
}

function runTool(tool: string, args: readonly string[]): void {
  const jars = findJars()
  const options = [
    `-XX:TieredStopAtLevel=${process.env['KAFKA_TOOL_TIER'] || '4'}`,
    `-Dlog4j2.configurationFile=${join(import.meta.dirname, 'log4j2.xml')}`,
    '--class-path',
    join(jars, '*'),
  ]
  // Replaces this process, so that the signals of a test reach the JVM, including SIGKILL.
  const command = ['env', 'java', ...options, findMainClass(jars, tool), ...args]
  if (process.execve === undefined) fail('running a tool requires Linux or macOS')
  process.execve('/usr/bin/env', command, process.env)
}

const [command, tool, ...args] = process.argv.slice(2)
if (command === 'libs' && tool === undefined) process.stdout.write(`${findJars()}\n`)
else if (command === 'tool' && tool !== undefined) runTool(tool, args)
else fail(usage, 2)
