import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test, vi } from 'vitest'
import { watchLateLogDirs } from '../../src/late-log-dirs.ts'

const path = scratchDirectory()

test.each(['offline', 'hung', 'exhausted'])(
  'a node does not restart for a usable directory while another has become %s',
  async state => {
    writeFileSync(join(path, 'meta.properties'), 'directory.id=late\n')
    const other = { path: 'other', state }
    const logDirs = {
      startupFailures: [{ id: 'late', path, failure: new ClusterError('DISK_FAILED', 'missing') }],
      describe: vi.fn<() => object[]>(() => [other, { path, state: 'offline' }]),
    }
    const node = { hasBeenAdmitted: true, statusSources: () => ({ logDirs }) }
    const restart = vi.fn<() => Promise<void>>(async () => {})
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    const stop = watchLateLogDirs({ logDirs: [path], logEvent() {}, node: () => node, restart })
    onTestFinished(() => stop().finally(() => vi.useRealTimers()))
    const probeUntilCalled = mock =>
      vi.waitFor(
        () => {
          vi.advanceTimersByTime(5_000)
          expect(mock).toHaveBeenCalled()
        },
        { timeout: 20_000 },
      )

    await probeUntilCalled(logDirs.describe)
    expect(restart).not.toHaveBeenCalled()
    other.state = 'online'
    await probeUntilCalled(restart)
  },
)
