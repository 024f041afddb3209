import { rmSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, isolatedEnvironment, runOk, until } from '../../support/run.ts'

const hasty = { 'broker.session.timeout.ms': '2000', 'broker.heartbeat.interval.ms': '300' }

let cluster: CliCluster
beforeAll(async () => {
  cluster = await CliCluster.up({ port: await allocatePorts(), settings: hasty })
})
afterAll(() => cluster.destroy())

/** Runs a command line as the product has printed it, in a shell where `trimaran` is a command. */
const inShell = (line: string): Promise<unknown> =>
  runOk('sh', ['-c', `trimaran() { '${process.execPath}' '${cliMain}' "$@"; }; ${line}`], {
    env: isolatedEnvironment({ NO_COLOR: '1' }),
  })

test('after the last intact replica loses its disk, the printed command recovers the records of the other', async () => {
  const isr = async (): Promise<string> =>
    (await cluster.partitionsOf('orders'))[0]?.isr.join() ?? ''
  const configs = ['--config', 'min.insync.replicas=1']
  await cluster.trimaran('topics', 'create', 'orders', '--replica-assignment', '1:2', ...configs)
  await until('both are in sync', async () => (await isr()) === '1,2')
  const produce = (...values: readonly string[]): Promise<unknown> =>
    inShell(
      `printf '%s\\n' ${values.join(' ')} | trimaran produce orders -b ${cluster.bootstrapServers}`,
    )
  await produce('one', 'two', 'three')
  await cluster.one('kill', 2)
  await until('the other one is alone', async () => (await isr()) === '1')
  await produce('four')
  await cluster.one('kill', 1)
  rmSync(cluster.dataDirectory(1), { recursive: true })
  await cluster.one('restart', 2)

  const described = (): Promise<string> => cluster.trimaran('topics', 'describe', 'orders')
  await until('the partition waits for node 1', async () =>
    (await described()).includes('orders-0 has no leader: it is waiting for node 1,'),
  )
  await cluster.one('restart', 1)
  await until('the disk is missed', async () =>
    (await described()).includes('came back without them'),
  )
  expect(await described()).toMatch(/Node 2 has \d+ bytes of records\.$/m)
  const status = await cluster.command('status')
  expect(status).toContain(
    'orders-0 has no leader. Node 1, which had all of its records, came back with an empty disk. Node 2 has records up to offset 2.',
  )
  const [, command = ''] =
    /^ {2}To elect node 2 and lose the records that only node 1 had: (.*)$/m.exec(
      await described(),
    ) ?? []
  expect(status).toContain(command)
  await inShell(`${command} --yes`)
  const found = await cluster.trimaran('consume', 'orders', '--from-beginning', '-e')
  expect(found).toBe('one\ntwo\nthree\n')
  expect(await described()).not.toContain('has no leader')
}, 120_000)
