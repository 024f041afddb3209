import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { allocatePorts } from '@trimaran/test-support/ports'
import { afterAll, expect, onTestFinished, test } from 'vitest'

const port = await allocatePorts()
const directory = mkdtempSync(join(tmpdir(), 'trimaran-last-copy-'))
const polling = { timeout: 30_000, interval: 200 }

const start = (command: string, input = '') =>
  startTrimaran([...command.split(' '), '--dir', directory], { input })

async function run(command: string, input = '') {
  const outcome = await start(command, input).ended
  if (outcome.code !== 0) throw new Error(`${command} failed: ${outcome.stderr}`)
  return outcome
}

const status = async () => JSON.parse((await run('cluster status --json')).stdout)
const nodeStatus = async (id: number) => (await status()).nodes.find(node => node.id === id)

afterAll(async () => {
  await start('cluster down').ended
  rmSync(directory, { recursive: true, force: true })
})

/** Resolves once the rolling restart reports that it waits for the leader's follower. */
async function startWaitingRestart(leader: number) {
  const rolling = start('cluster restart --rolling')
  onTestFinished(() => void rolling.child.kill())
  await expect
    .poll(rolling.errors, polling)
    .toContain(`Node ${leader} is running and waiting for the followers of 1 partition (orders-0)`)
  return rolling
}

test('stop warns of the only complete copy, and a rolling restart waits for another', async () => {
  await run(`cluster up -d -p ${port}`)
  const { controller } = await status()
  // A rolling restart takes the controller last, so it begins with this leader.
  const [leader, follower] = [1, 2, 3].filter(id => id !== controller)
  const throttled = 'leader.replication.throttled.replicas'
  // The throttle withholds only committed records, so the leader must commit on its own.
  const configs = `-c ${throttled}=* -c min.insync.replicas=1`
  await run(`topics create orders --replica-assignment ${leader}:${follower} ${configs}`)
  await run(`configs alter broker ${leader} --set leader.replication.throttled.rate=0`)
  expect((await run(`cluster stop ${follower}`)).stderr).not.toContain('only complete copy')
  await run('produce orders --acks 1', 'order\n'.repeat(100))
  const restartUntilLastCopy = async (id: number) => {
    await run(`cluster restart ${id} --no-wait`)
    await expect.poll(() => nodeStatus(leader), polling).toMatchObject({ lastCopyCount: 1 })
  }
  await restartUntilLastCopy(follower)

  const stopped = await run(`cluster stop ${leader}`)
  expect(stopped.stderr).toMatch(
    /can take 1 partition \(orders-0\) offline.* it has the only complete copy/,
  )
  await restartUntilLastCopy(leader)
  expect((await run(`cluster restart ${leader} --no-wait`)).stderr).toMatch(
    /^Restarting node \d can take 1 partition \(orders-0\) offline.* only complete copy/,
  )
  await expect.poll(() => nodeStatus(leader), polling).toMatchObject({ lastCopyCount: 1 })

  // A leader without a running follower reports no last copy, which must not end the wait.
  const { pid } = await nodeStatus(leader)
  const interrupted = await startWaitingRestart(leader)
  await run(`cluster kill ${follower}`)
  await expect.poll(interrupted.errors, polling).toContain(`Node ${follower} is down`)
  expect(await interrupted.ended).toMatchObject({ code: 1, stdout: '' })
  await restartUntilLastCopy(follower)

  const rolling = await startWaitingRestart(leader)
  expect(await nodeStatus(leader)).toMatchObject({ pid })
  await run(`configs alter topic orders --delete ${throttled}`)
  expect(await rolling.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('3/3') })
  const orders = (await status()).topics.find(({ name }) => name === 'orders')
  expect(orders.partitions[0].logEndOffsets).toEqual({ [leader]: 100, [follower]: 100 })
}, 180_000)
