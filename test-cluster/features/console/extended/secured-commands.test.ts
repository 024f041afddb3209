/** Each form of equivalent command runs as it is on a cluster with TLS, SASL and ACLs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { startCluster } from 'trimaran'
import { afterAll, expect, test } from 'vitest'
import { runOk } from '../../../support/run.ts'

const main = join(import.meta.dirname, '../../../../packages/cli/src/main.ts')
const cluster = await startCluster({ nodes: 1, console: true, security: { protocol: 'SASL_SSL' } })
const cwd = mkdtempSync(join(tmpdir(), 'secured-commands-'))
afterAll(async () => {
  await cluster.stop()
  rmSync(cwd, { recursive: true })
})
const { password, properties } = cluster.credentials()
writeFileSync(join(cwd, 'client.properties'), properties)
const url = new URL(cluster.consoleUrl).origin
const { token } = await apiOf(url, null).request('login', { user: 'admin', password })
const api = apiOf(url, token)

const inShell = (command: string) =>
  runOk(
    'bash',
    ['-c', `set -o pipefail; trimaran() { "$0" "${main}" "$@"; }\n${command}`, process.execPath],
    { cwd },
  )

const script = (name: string, args: string): string =>
  `trimaran script ${name} --bootstrap-server ${cluster.bootstrapServers} --command-config client.properties ${args}`

/** The cases run in order, and each one uses what the earlier commands have created. */
test.for<[action: string, input: object, prepare?: string]>([
  ['create-topic', { topic: 'orders', partitions: 1 }],
  ['add-partitions', { topics: ['orders'], partitions: 2 }],
  ['change-settings', { of: 'topic', name: 'orders', settings: { 'retention.ms': '-1' } }],
  ['produce', { topic: 'orders', partition: 0, value: { text: 'paid' } }],
  [
    'produce-again',
    { topic: 'orders', partition: 0, from: { topic: 'orders', partition: 0, offset: 0 } },
  ],
  ['delete-records', { topic: 'orders', partitions: [0], beforeOffset: 1 }],
  ['delete-records', { topic: 'orders' }],
  [
    'delete-acl',
    {
      permission: 'allow',
      principal: 'Group:ops',
      resourceType: 'topic',
      resourceName: 'orders',
      operation: 'read',
    },
    script('kafka-acls', '--add --allow-principal Group:ops --operation read --topic orders'),
  ],
  [
    'delete-quotas',
    { entity: { user: 'User:ann' } },
    script('kafka-configs', '--alter --add-config producer_byte_rate=5 --user User:ann'),
  ],
  ['delete-topic', { topic: 'orders' }],
])(
  'the command of %s succeeds (case %#)',
  { timeout: 90_000 },
  async ([action, input, prepare]) => {
    if (prepare !== undefined) await inShell(prepare)
    await expect.poll(() => api.preview(action, input)).toHaveProperty('command')
    const { command } = await api.preview(action, input)
    // This command asks for confirmation, and the test has no terminal.
    await inShell(command.replace('topics truncate', '$& --yes'))
  },
)
