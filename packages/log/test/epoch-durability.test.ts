import { ClusterError } from '@trimaran/common'
import { expect, test } from 'vitest'
import { batch, tenBatches } from '@trimaran/test-support/log/fixtures'

// A successful flush would let the leader acknowledge the records.
test('a flush fails if its directory fails while the leader epoch file is written', async () => {
  const { log, directory, servingDisk } = tenBatches()
  await log.flush()
  log.appendAsLeader(batch(), 7)
  const failure = new ClusterError('DISK_FAILED', 'the write failed')
  // A write-behind disk reports the failure to the directory, and resolves its waiters.
  servingDisk.settled = async () => void directory.context.fail(failure, log.directory)
  expect(await log.flush().catch(error => error.code)).toBe('DISK_FAILED')
})

// Without these epochs, an in-sync follower would empty its log.
test('deleted records that reappear after a power loss regain their leader epochs', async () => {
  const bench = tenBatches()
  const epoch = bench.log.latestEpoch
  await bench.restart()
  bench.log.appendAsLeader(batch(), 7)
  bench.log.incrementLogStartOffset(10)
  await bench.log.flush()
  bench.kill('lose-all')
  expect(bench.log.logStartOffset).toBe(0)
  expect(bench.log.leaderEpochAt(0)).toBe(epoch)
})
