/**
 * The tutorial in which Canal copies the changes of a database to a topic. MariaDB stands in for
 * MySQL.
 */
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { smallJvm } from '../../support/apache-programs.ts'
import { copyJars, hasJava } from '../../support/java.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, installed, run, Running, runOk, until } from '../../support/run.ts'

const firstPort = await allocatePorts()
const timeout = 900_000
const timeoutMs = 180_000
const pauseMs = 500
const version = '1.1.4'
const ports = {
  database: firstPort,
  canal: firstPort + 1,
  metrics: firstPort + 2,
  admin: firstPort + 3,
}

const hint = 'apt-get install mariadb-server-core mariadb-client-core brings it'
const isThere =
  hasJava() &&
  installed('jar', ['--version'], 'a JDK has it') &&
  ['mariadbd', 'mariadb'].every(name => installed(name, ['--version'], hint))

let home: string
let cluster: Awaited<ReturnType<typeof startCluster>>
const programs: Running[] = []

const client = (statements: string): string[] => [
  '--no-defaults',
  `--socket=${home}/socket`,
  '--user=root',
  '--default-character-set=utf8mb4',
  `--execute=${statements}`,
]
const sql = async (statements: string): Promise<string> =>
  (await runOk('mariadb', client(statements))).stdout

const eventually = (what: string, check: () => Promise<boolean>) =>
  until(
    what,
    () => {
      for (const program of programs) program.assertAlive()
      return check()
    },
    timeoutMs,
    pauseMs,
  )

async function startDatabase(): Promise<void> {
  const own = ['--no-defaults', `--datadir=${home}/data`, '--skip-name-resolve']
  const access = ['--auth-root-authentication-method=normal', '--skip-test-db']
  await runOk('mariadb-install-db', [...own, ...access], { timeoutMs: timeoutMs })
  const address = [
    '--bind-address=127.0.0.1',
    `--port=${ports.database}`,
    `--socket=${home}/socket`,
  ]
  const binlog = ['--server-id=1', '--log-bin=mysql-bin', '--binlog-format=ROW']
  const user = `--user=${userInfo().username}`
  programs.push(new Running('mariadbd', [...own, user, ...address, ...binlog]))
  await eventually(
    'MariaDB responds',
    async () => (await run('mariadb', client('DO 1'))).code === 0,
  )
  // This Canal cannot decode how MariaDB logs a CREATE TABLE, so the table is there before Canal
  // starts.
  await sql(`
    GRANT ALL PRIVILEGES ON *.* TO 'canal'@'%' IDENTIFIED BY '123456';
    CREATE DATABASE canaltest CHARSET utf8mb4;
    CREATE TABLE canaltest.fruit (id INT PRIMARY KEY, name VARCHAR(20));
    FLUSH BINARY LOGS`)
}

async function startCanal(): Promise<void> {
  const [lib, conf, bin] = ['lib', 'conf', 'bin'].map(name => join(home, name))
  for (const folder of [conf, bin]) mkdirSync(folder)
  await copyJars(join(import.meta.dirname, 'canal/pom.xml'), lib, { 'canal.version': version })
  const sources = join(lib, `canal.deployer-${version}-sources.jar`)
  const files = ['canal.properties', 'logback.xml', 'example', 'spring']
  await runOk('jar', ['xf', sources, ...files], { cwd: conf })
  rmSync(sources)
  const set = (file: string, settings: Record<string, unknown>): void => {
    const lines = Object.entries(settings).map(([key, value]) => `\ncanal.${key}=${value}`)
    appendFileSync(join(conf, file), lines.join(''))
  }
  set('canal.properties', {
    serverMode: 'kafka',
    'mq.servers': cluster.bootstrapServers,
    ip: '127.0.0.1',
    port: ports.canal,
    'metrics.pull.port': ports.metrics,
    'admin.port': ports.admin,
  })
  set('example/instance.properties', {
    'instance.master.address': `127.0.0.1:${ports.database}`,
    'instance.dbUsername': 'canal',
    'instance.dbPassword': '123456',
    'instance.defaultDatabaseName': 'canaltest',
    'mq.topic': 'canal-topic',
    // With a history of tables, Canal would read the CREATE TABLE after all.
    'instance.tsdb.enable': false,
  })
  const jvm = [...smallJvm.split(' '), '--add-opens=java.base/java.lang=ALL-UNNAMED']
  const properties = ['-Dfile.encoding=UTF-8', `-Dcanal.conf=${conf}/canal.properties`]
  const main = ['-cp', `${conf}:${lib}/*`, 'com.alibaba.otter.canal.deployer.CanalLauncher']
  programs.push(new Running('java', [...jvm, ...properties, ...main], { cwd: bin }))
  await eventually('Canal reads the binary log', async () =>
    (await sql('SHOW PROCESSLIST')).includes('Binlog Dump'),
  )
}

describe.skipIf(!isThere)(`Canal ${version}`, { timeout }, () => {
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'trimaran-canal-'))
    cluster = await startCluster({ nodes: 3 })
    await startDatabase()
    await startCanal()
  }, timeout)
  afterAll(async () => {
    await Promise.all(programs.map(program => program.kill()))
    await cluster?.stop()
    rmSync(home, { recursive: true, force: true, maxRetries: 5 })
  })

  test('the changes of a table arrive as JSON in a new topic, in their order', async () => {
    expect(cluster.topicNames()).not.toContain('canal-topic')
    await sql(`USE canaltest;
      INSERT INTO fruit VALUES (1, '苹果'); UPDATE fruit SET name = 'pear'; DELETE FROM fruit`)
    const where = ['--bootstrap-server', cluster.bootstrapServers, '--topic', 'canal-topic']
    await eventually('the topic is there', async () => cluster.topicNames().includes('canal-topic'))
    const consumer = new Running(process.execPath, [
      cliMain,
      'script',
      'kafka-console-consumer.sh',
      ...where,
      '--from-beginning',
    ])
    programs.push(consumer)
    await eventually('the last change is shown', async () => /"DELETE".*\n/.test(consumer.stdout))
    const events = consumer.stdout
      .trimEnd()
      .split('\n')
      .map(line => JSON.parse(line))
    // Canal also passes on the text of statements, without data.
    expect(events.filter(({ data }) => data !== null)).toMatchObject([
      { database: 'canaltest', table: 'fruit', type: 'INSERT', data: [{ id: '1', name: '苹果' }] },
      { type: 'UPDATE', data: [{ id: '1', name: 'pear' }], old: [{ name: '苹果' }] },
      { type: 'DELETE', data: [{ id: '1', name: 'pear' }] },
    ])
  })
})
