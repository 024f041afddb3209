import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { apis } from '@trimaran/protocol'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { allowInternalErrors } from '@trimaran/test-support/internal-errors'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'
import { expect, onTestFinished, test, vi } from 'vitest'
import { listGroups } from '../../broker/src/api/16-list-groups.ts'

const scratch = scratchDirectory()

test(
  'chaos run fails on the internal errors of a node that it kills, but not on earlier ones',
  { timeout: 120_000 },
  async () => {
    allowInternalErrors(/injected/)
    const cluster = await start({ inMemory: false, directory: join(scratch, 'cluster') })
    using _ = vi.spyOn(listGroups, 'handle').mockImplementation(() => {
      throw new TypeError('injected')
    })
    const provoke = nodeId =>
      Promise.allSettled([clientOf(cluster, nodeId).request(apis.listGroups, 0, {})])
    const scenario = join(scratch, 'scenario.mjs')
    writeFileSync(
      scenario,
      `export default { name: 'custom', words: '', needs: ['kill'], async round({ nemesis, wait }) {
      await globalThis.duringRound(wait)
      await nemesis.kill(2)
    } }`,
    )
    onTestFinished(() => void vi.unstubAllGlobals())
    const chaosRun = duringRound => {
      vi.stubGlobal('duringRound', duringRound)
      const hooks = ['--kill-command', 'echo {}', '--heal-command', 'echo {}']
      const load = ['--duration', '1', '--rate', '20', '--history', join(scratch, 'history.jsonl')]
      return command([
        'chaos',
        'run',
        '--scenario',
        scenario,
        '-b',
        cluster.bootstrapServers,
        ...hooks,
        ...load,
      ])
    }

    await Promise.all([provoke(1), provoke(2)])
    const failed = await chaosRun(async wait => {
      await provoke(2)
      await provoke(2)
      // This is longer than the journal takes to write the event.
      await wait(3000, 3000)
      await cluster.kill(2)
      await cluster.restart(2)
    })
    expect(failed.stdout).toContain('A node had an internal error, which is a bug in Trimaran.')
    expect(failed.stdout.match(/node \d: .*/g)).toEqual([
      'node 2: 2 in ListGroups requests: TypeError: injected',
    ])
    expect(failed.code).toBe(1)
    expect((await chaosRun(() => {})).stdout).toContain('Every promise was kept.')
  },
)
