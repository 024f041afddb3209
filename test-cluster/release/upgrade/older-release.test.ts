/** A rolling upgrade that skips a release must be rejected, and leave both ways out open. */
import { dirname, join } from 'node:path'
import { fetchStatus } from '@trimaran/local-cluster/processes/node-status'
import { nodeDirectory, requireNode } from '@trimaran/local-cluster/processes/state'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { cliMain, run, runOk, until } from '../../support/run.ts'
import { extractRelease, hasRelease } from './release.ts'

/** Release 0.6.0. */
const release = '86d13bf'
const scratch = scratchDirectory()
const advice = /runs a release before 0\.7\.0.* to 0\.7\.0 first, or stop all nodes/
const eventually = { timeout: 60_000, interval: 500 }

/** Starts a node with the new release, and returns a function that stops it again. */
async function upgrade(cluster: CliCluster, nodeId: number) {
  // The command waits for the node to become ready, and fails when the node is stopped.
  const restarted = cluster.one('restart', nodeId).catch(() => {})
  const status = () => fetchStatus(requireNode(cluster.state, nodeId))
  await until('the upgraded node reports the rejection', async () =>
    (await status())?.warnings.some(warning => advice.test(warning)),
  )
  expect((await status()).readiness.isReady).toBe(false)
  return async () => {
    await cluster.one('stop', nodeId)
    await restarted
  }
}

test.skipIf(!hasRelease(release))(
  `a new node does not join a cluster of ${release}, which can go back or be upgraded with a full stop`,
  { timeout: 300_000 },
  async () => {
    const oldMain = await extractRelease(release, scratch)
    const cluster = new CliCluster({ port: await allocatePorts() })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    await cluster.createTopic('orders', 3, { 'min.insync.replicas': '2' })
    const argsOf = (line: string) => [...line.split(' '), '-b', cluster.bootstrapServers]
    const written: string[] = []
    const produce = async (main: string, phase: string): Promise<void> => {
      for (const partition of [0, 1, 2]) {
        const input = `${phase}-${partition}`
        const args = argsOf(`produce orders --partition ${partition}`)
        await runOk(process.execPath, [main, ...args], { input })
        written.push(input)
      }
    }
    await produce(oldMain, 'before')
    const config = join(nodeDirectory(cluster.directory, 1), 'server.properties')
    const check = async () =>
      (
        await runOk(process.execPath, [cliMain, 'start', '--check', '--config', config], {
          cwd: dirname(config),
        })
      ).stdout
    expect(await check()).toMatch(/rolling upgrade is not possible .*"0\.6\.0".*stop all nodes/)

    await cluster.commandWithVersion(oldMain, 'stop', '1')
    const leaderships = async () => {
      const { quorum, partitions } = await fetchStatus(requireNode(cluster.state, 2))
      return [quorum.epoch, quorum.leaderId, partitions.map(({ leader, isr }) => [leader, isr])]
    }
    await produce(oldMain, 'stopped')
    const before = await leaderships()
    const stop = await upgrade(cluster, 1)
    await produce(oldMain, 'rejected')
    const why = async () =>
      (await run(process.execPath, [cliMain, ...argsOf('why')])).stdout.replaceAll(/\s+/g, ' ')
    await expect
      .poll(why, eventually)
      .toMatch(new RegExp(`${advice.source}.* Restart node 1 with the release that the other`))
    const reporters = cluster.complaints(40).filter(line => advice.test(line))
    expect(reporters.join()).toMatch(/"reason":"node [23] runs/)
    expect(reporters.join()).toMatch(/"reason":"refused: node [23] runs/)
    expect(await leaderships()).toEqual(before)

    // The node returns to its former release.
    await stop()
    await cluster.commandWithVersion(oldMain, 'restart', '1')
    await cluster.whenHealed()
    await produce(oldMain, 'returned')

    // After the same mistake, the other nodes are stopped and upgraded too.
    await cluster.commandWithVersion(oldMain, 'stop', '1')
    const stopAgain = await upgrade(cluster, 1)
    await produce(oldMain, 'rejected-again')
    await stopAgain()
    await cluster.commandWithVersion(oldMain, 'down')
    await cluster.launch()
    await cluster.whenHealed()
    await produce(cliMain, 'upgraded')
    expect(await check()).not.toContain('rolling upgrade')
    const consumed = await cluster.trimaran(
      'consume',
      'orders',
      '--from-beginning',
      '--exit-at-end',
    )
    expect(consumed.trimEnd().split('\n').toSorted()).toEqual(written.toSorted())
    await expect
      .poll(async () => (await cluster.statuses()).flatMap(({ warnings }) => warnings), eventually)
      .toEqual([])
    // Fails if a node does not shut down cleanly or has logged an error.
    await cluster.down()
  },
)
