/**
 * How Kafka's scripts start Java, with a stand-in for it. test-cluster/compatibility/on-top runs
 * the real programs.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { sampleFiles } from '../src/samples.ts'
import { kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { startTrimaran, trimaran } from '@trimaran/test-support/cli/local-cli'

let home: string

function file(name: string, text = ''): void {
  mkdirSync(dirname(join(home, name)), { recursive: true })
  writeFileSync(join(home, name), text, { mode: 0o755 })
}

const program = (name: string, lines = ''): void => file(name, `#!/bin/sh\n${lines}\n`)
const printsArguments = `printf '%s\\n' "$@" END`

function withEverything(): void {
  program('path/java', printsArguments)
  for (const name of ['connect-runtime', 'connect-mirror', 'trogdor'])
    file(`libs/${name}-3.9.1.jar`)
}

/**
 * Returns the arguments that a daemon got. Only a daemon can be started from within this process.
 */
async function daemon(name: string, script: string, ...args: string[]): Promise<string[]> {
  const { code, stderr } = await kafkaScript(script, ['-daemon', ...args])
  const out = join(home, `logs/${name}.out`)
  expect({ code, stderr }).toMatchObject({ code: 0, stderr: expect.stringContaining(out) })
  await expect.poll(() => readFileSync(out, 'utf8'), { timeout: 10_000 }).toMatch(/END\n$/)
  return readFileSync(out, 'utf8').split('\n').slice(0, -2)
}

/** Returns the install command that a script prints instead of starting. */
async function advice(script = 'connect-standalone'): Promise<string> {
  const { code, stderr } = await kafkaScript(script, ['worker.properties'])
  expect(code).toBe(1)
  const commands = stderr.split('\n').filter(line => line.startsWith('  '))
  expect(commands).toHaveLength(1)
  return commands[0].trim().replaceAll('sudo ', '')
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "trimaran's java "))
  for (const name of Object.keys(process.env))
    if (/^(KAFKA_|JAVA_HOME$|CLASSPATH$|LOG_DIR$|JMX_PORT$)/.test(name)) vi.stubEnv(name, undefined)
  vi.stubEnv('PATH', join(home, 'path'))
  vi.stubEnv('TRIMARAN_SCRIPT_DIRECTORY', join(home, 'bin'))
})

afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(home, { recursive: true })
})

test.each([
  ['connect-standalone', 'connectStandalone', 'cli.ConnectStandalone'],
  ['connect-distributed', 'connectDistributed', 'cli.ConnectDistributed'],
  ['connect-mirror-maker', 'mirrorMaker', 'mirror.MirrorMaker'],
])('%s starts its class with the jars and the settings beside bin', async (script, name, main) => {
  withEverything()
  file('config/connect-log4j2.properties', sampleFiles['connect-log4j2.properties'])
  expect(await daemon(name, script, 'my worker.properties', '--more')).toEqual([
    '-Xmx2G',
    `-Dkafka.logs.dir=${home}/logs`,
    `-Dlog4j2.configurationFile=${home}/config/connect-log4j2.properties`,
    '-cp',
    `${home}/libs/*`,
    `org.apache.kafka.connect.${main}`,
    'my worker.properties',
    '--more',
  ])
})

test("the variables of Kafka's scripts choose the Java, its options and the jars", async () => {
  program('jdk/bin/java', printsArguments)
  file('elsewhere/connect-runtime-4.0.0.jar')
  const variables = {
    JAVA_HOME: join(home, 'jdk'),
    CLASSPATH: `${home}/elsewhere/*`,
    KAFKA_HEAP_OPTS: '-Xms1M  -Xmx2M',
    KAFKA_JVM_PERFORMANCE_OPTS: '-server',
    KAFKA_JMX_OPTS: '-Djmx',
    JMX_PORT: '9999',
    KAFKA_LOG4J_OPTS: '-Dlog',
    KAFKA_OPTS: '-Down',
  }
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  expect((await daemon('connectDistributed', 'connect-distributed', 'w')).join(' ')).toBe(
    `-Xms1M -Xmx2M -server -Djmx -Dcom.sun.management.jmxremote.port=9999 -Dkafka.logs.dir=${home}/logs -Dlog -Down -cp ${home}/elsewhere/*:${home}/libs/* org.apache.kafka.connect.cli.ConnectDistributed w`,
  )
  vi.stubEnv('JAVA_HOME', home)
  expect((await kafkaScript('connect-distributed', ['w'])).stderr).toContain('has no bin/java')
})

test('Java replaces the script process, keeping its pid and exit code', async () => {
  withEverything()
  program('path/java', 'echo "$$ $*"; exit 7')
  const { child, ended } = startTrimaran(['script', 'trogdor.sh', 'agent', '-n', 'node0'])
  const { code, stdout, stderr } = await ended
  expect({ code, stderr }).toEqual({ code: 7, stderr: '' })
  expect(stdout).toMatch(new RegExp(`^${child.pid} .* [a-z.]+trogdor.agent.Agent -n node0\n$`))
})

test('without the private stdio API, Java runs as a child and receives SIGTERM', async () => {
  withEverything()
  vi.stubEnv('TRIMARAN_DISABLE_PRIVATE_APIS', 'stdio-blocking')
  program('path/java', 'trap "exit 7" TERM; echo $PPID; while :; do /bin/sleep 0.05; done')
  const { child, ended } = startTrimaran(['script', 'trogdor.sh', 'agent'])
  await once(child.stdout, 'data')
  child.kill('SIGTERM')
  expect(await ended).toMatchObject({ code: 7, stdout: `${child.pid}\n` })
})

test('Java outlives its terminal under nohup, and only then', async () => {
  withEverything()
  program('path/java', 'kill -HUP $$')
  await trimaran('scripts', join(home, 'bin'))
  const env = { ...process.env, PATH: `${home}/path:/usr/bin:/bin` }
  const end = (first: string) =>
    once(spawn(first, [join(home, 'bin/trogdor.sh'), 'agent'], { env }), 'exit')
  expect(await Promise.all([end('nohup'), end('env')])).toEqual([
    [0, null],
    [null, 'SIGHUP'],
  ])
})

test('without the jars, a script prints a command that gives Maven their list', async () => {
  program('path/java')
  program('path/mvn', `test -f "$3" && echo "$4 $5" >"$3.seen"`)
  file('libs/connect-mirror-client-4.3.1.jar')
  await once(spawn('/bin/sh', ['-c', await advice('connect-mirror-maker')]), 'exit')
  const pom = join(home, 'libs/apache-kafka-4.3.1.pom')
  expect(readFileSync(pom, 'utf8')).toContain('<artifactId>connect-mirror</artifactId>')
  expect(readFileSync(`${pom}.seen`, 'utf8')).toBe(
    'dependency:copy-dependencies -DoutputDirectory=.\n',
  )
})

test('a program that the downloaded jars lack names the release that it needs', async () => {
  file('libs/kafka-tools-4.3.1.jar')
  const error = async () => (await kafkaScript('connect-internal-topics', ['create'])).stderr
  expect(await error()).toContain('needs the jars of Apache Kafka 4.4 or later')
  file('libs/kafka-tools-4.10.0.jar')
  expect(await error()).toContain('Missing dependencies: Java 17 or later.')
})

test('the command installs what else is missing, and no more', async () => {
  expect((await kafkaScript('trogdor', ['agent'])).stderr).toContain(
    'Install Java 17 or later and Maven',
  )
  program('path/apt-get')
  const install = 'apt-get update && apt-get install -y default-jre-headless'
  expect(await advice()).toMatch(new RegExp(`^${install} maven && mvn `))
  file('libs/connect-runtime-4.3.1.jar')
  expect(await advice()).toBe(install)
})

test('help and wrong calls need no Java, and write nothing', async () => {
  for (const name of ['connect-standalone', 'connect-plugin-path', 'trogdor', 'kafka-run-class']) {
    const { code, stdout } = await kafkaScript(name, ['--help'])
    expect([code, stdout]).toEqual([0, expect.stringContaining(`USAGE: ${name}.sh`)])
  }
  for (const [name, ...args] of [
    ['connect-distributed', '-daemon'],
    ['trogdor', 'agnet'],
    ['kafka-run-class', '-deamon', 'kafka.Kafka'],
  ]) {
    const { code, stderr } = await kafkaScript(name, args)
    expect([code, stderr]).toEqual([1, expect.stringContaining(`USAGE: ${name}.sh`)])
  }
  expect(existsSync(join(home, 'libs'))).toBe(false)
})

test('kafka-run-class distinguishes classes with the same simple name', async () => {
  withEverything()
  const old = await kafkaScript('kafka-run-class', [
    '-name',
    'x',
    'kafka.tools.MirrorMaker',
    '--help',
  ])
  expect(old.stdout).toContain('--consumer.config')
  for (const name of ['org.apache.kafka.connect.mirror.MirrorMaker', 'com.example.MirrorMaker']) {
    const args = await daemon(name, 'kafka-run-class', '-name', name, name, 'mm.properties')
    expect(args.slice(-2)).toEqual([name, 'mm.properties'])
  }
})
