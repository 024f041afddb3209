import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka } from '../../support/apache.ts'
import { cliMain, isolatedEnvironment, runOk } from '../../support/run.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-tools-'))
const cluster = await startCluster({
  nodes: 1,
  security: { users: {} },
  config: { 'delegation.token.secret.key': 'the key of the tokens' },
})
afterAll(async () => {
  await cluster.stop()
  rmSync(directory, { recursive: true })
})

const admin = join(directory, 'admin.properties')
writeFileSync(admin, cluster.credentials('admin').properties)
const argsOf = (line: string, config = admin) => [
  `--bootstrap-server=${cluster.bootstrapServers}`,
  `--command-config=${config}`,
  ...line.split(' '),
]
const theirs = async (name: string, line: string) => (await apache(name, argsOf(line))).stdout
async function ours(name: string, line: string, config?: string) {
  const args = [cliMain, 'script', name, ...argsOf(line, config)]
  return (await runOk(process.execPath, args, { env: isolatedEnvironment() })).stdout
}

test.each([
  'kafka-configs --zookeeper 127.0.0.1:2181 --alter --user a --add-config SCRAM-SHA-256=[password=b]',
  'kafka-acls --authorizer-properties zookeeper.connect=127.0.0.1:2181 --list',
])(
  'without credentials, %s explains how to create the first users',
  async line => {
    const env = { ...isolatedEnvironment(), TRIMARAN_BOOTSTRAP_SERVER: cluster.bootstrapServers }
    await expect(
      runOk(process.execPath, [cliMain, 'script', ...line.split(' ')], { env }),
    ).rejects.toThrow('set initial.scram.credentials')
  },
  60_000,
)

/** Apache's tools print in the order of their hash tables. */
const linesOf = (text: string) =>
  text
    .split('\n')
    .map(line => line.trim())
    .toSorted()

/** Returns what both tools print, and fails if that is not the same. */
async function printedByBoth(name: string, line: string) {
  const text = await ours(name, line)
  expect(linesOf(text)).toEqual(linesOf(await theirs(name, line)))
  return text
}

describe.skipIf(!hasApacheKafka)("our scripts and Apache's", { timeout: 300_000 }, () => {
  test('add and list ACLs alike', async () => {
    const add = '--add --allow-principal User:ann --consumer --topic orders --group billing'
    const added = await theirs('kafka-acls', add)
    expect(await printedByBoth('kafka-acls', '--list')).toContain('operation=READ')
    await ours('kafka-acls', '--remove --force --topic orders --group billing')
    expect(linesOf(await ours('kafka-acls', add))).toEqual(linesOf(added))
  })

  test('show users and quotas alike', async () => {
    await theirs('kafka-configs', '--alter --user ann --add-config producer_byte_rate=20000000')
    await ours('kafka-configs', '--alter --user ann --add-config SCRAM-SHA-256=[password=a]')
    await ours('kafka-configs', '--alter --user-defaults --add-config request_percentage=12.5')
    expect(await printedByBoth('kafka-configs', '--describe --entity-type users')).toContain(
      '2.0E7',
    )
  })

  test('make and show delegation tokens alike, and a token logs in until it is expired', async () => {
    const name = 'kafka-delegation-tokens'
    await theirs(name, '--create --max-life-time-period -1 --renewer-principal User:ann')
    const made = await ours(name, '--create --max-life-time-period -1')
    expect(await printedByBoth(name, '--describe --owner-principal User:admin')).toContain(
      'Total number of tokens : 2',
    )
    const [id, hmac] = made.trim().split('\n').at(-1).split(/\s+/)
    const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${id}" password="${hmac}" tokenauth="true";`
    const token = join(directory, 'token.properties')
    writeFileSync(token, `${cluster.credentials('admin').properties}\nsasl.jaas.config=${login}\n`)
    await ours('kafka-topics', '--list', token)
    expect(await ours(name, `--renew --hmac ${hmac} --renew-time-period 60000`)).toContain(
      'Completed',
    )
    await ours(name, `--expire --hmac ${hmac} --expiry-time-period -1`)
    await expect(ours('kafka-topics', '--list', token)).rejects.toThrow(/Authentication failed/)
  })
})
