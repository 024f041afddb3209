import { must } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import type { PipelineCommit } from '../../checkers/mirror/failover.ts'
import { Applications, type Producer } from './applications.ts'
import type { Migration } from './migration.ts'

export const pipelineGroup = 'pipeline'
/** It never commits `transactional-1`, like a consumer that has received nothing from there. */
export const pipelineInputs = ['plain-0', 'idempotent-0', 'transactional-0']

/**
 * A load on the source, and a group that commits its input offsets in the transactions that write
 * its output. Every request is sent once, so the source can disappear at any time.
 */
export class Pipeline {
  readonly commits: PipelineCommit[] = []
  readonly #migration: Migration
  readonly #applications: Applications
  readonly #loop: Promise<void>
  #isStopping = false

  constructor(migration: Migration) {
    this.#migration = migration
    this.#applications = new Applications(migration, 'source')
    this.#applications.start(['write', 'write', 'writeIdempotently', 'transact'], 100)
    this.#loop = this.#run().catch(migration.source.fail)
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all([this.#loop, this.#applications.stop()])
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      if (await this.#applications.transact(producer => this.#sendOffsets(producer)))
        must(this.commits.at(-1), 'the transaction has offsets').committedAtMs = Date.now()
      await this.#migration.pause(1, 100)
    }
  }

  async #sendOffsets(producer: Producer): Promise<boolean> {
    const migration = this.#migration
    const { source, env } = migration
    const metadata = `pipeline ${env.nextId()}`
    const offsets = new Map(
      pipelineInputs.map(name => [name, migration.history(name).acknowledgedEnd(Infinity)]),
    )
    this.commits.push({ metadata, offsets, transaction: must(producer.transaction, 'it has one') })
    const topics = Array.from(offsets, ([name, committedOffset]) => {
      const { topic, partition: partitionIndex } = source.locate(name)
      const offset = { committedOffset, committedLeaderEpoch: 0, committedMetadata: metadata }
      return { name: topic, partitions: [{ partitionIndex, ...offset }] }
    })
    const request = {
      ...producer,
      groupId: pipelineGroup,
      generationId: -1,
      memberId: '',
      groupInstanceId: null,
      topics,
    }
    const nodeId = await source.coordinator('group', pipelineGroup)
    const response = await source.request(nodeId, apis.txnOffsetCommit, request as never, {
      version: 5,
    })
    const results = response?.topics.flatMap(each => each.partitions)
    return results?.every(each => each.errorCode === errorCodes.NONE) ?? false
  }
}
