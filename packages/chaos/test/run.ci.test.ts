import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { HistoryFile } from '../src/history-file.ts'
import { singleTopic } from '../src/load/topics.ts'
import { transactionSettings } from '../src/load/transaction-writer.ts'
import { runChaos } from '../src/run.ts'
import { SimulatedTarget } from './simulated-target.ts'

test(
  'a producer that commits only after the faults leaves the run conclusive',
  { timeout: 60_000 },
  async () => {
    const cluster = await startCluster({ nodes: 1, config: transactionSettings })
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-history-'))
    const file = new HistoryFile(join(directory, 'history.jsonl'))
    onTestFinished(async () => {
      await cluster.stop()
      file.close()
      rmSync(directory, { recursive: true })
    })
    await cluster.createTopic({ name: 'orders', partitions: 2 })
    const rejection = cluster.failNext({
      api: 'findCoordinator',
      error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      times: 1_000_000,
    })
    const inconclusiveReasons = await runChaos({
      bootstrapServers: cluster.bootstrapServers,
      topics: singleTopic('orders', 2, {}),
      partitions: 2,
      producers: 1,
      consumers: 1,
      acks: -1,
      recordsPerSecond: 100,
      transactions: true,
      seed: 1,
      file,
      scenario: {
        name: 'kill',
        words: '',
        needs: ['kill'],
        round: ({ nemesis }) => nemesis.kill(1),
      },
      target: new SimulatedTarget(3, 2),
      durationMs: 0,
      roundsMin: 1,
      signal: new AbortController().signal,
      progress: {
        wrapTarget: target => target,
        setSource() {},
        reportAction() {},
        reportEvent() {},
        reportRecovery() {},
        waitFor(awaited, work) {
          if (awaited === 'transactions to commit') rejection.cancel()
          return work(() => {})
        },
      },
    })
    expect(inconclusiveReasons).toEqual([])
  },
)
