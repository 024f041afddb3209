import { temporaryDirectory } from '@trimaran/test-support/kafka-import/kafka-node'
import { expect, test } from 'vitest'
import { buildPrograms } from '../../compatibility/compat/clients/toolchains.ts'
import { startApacheCluster } from '../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../support/apache.ts'
import { hasKcat } from '../../support/kcat.ts'
import { measured } from '../../support/run.ts'
import { checkAllPaths } from './paths.ts'
import { kafkaJsWriter, platformaticWriter, programWriter } from './writers.ts'

const settings = [
  'offsets.topic.replication.factor=1',
  'transaction.state.log.replication.factor=1',
  'transaction.state.log.min.isr=1',
  'transaction.state.log.num.partitions=1',
]

test.runIf(hasApacheKafka && hasKcat)(
  "all clients' batches survive mirror, back, import, compaction, tiering and restore",
  async () => {
    const { programs } = await buildPrograms(temporaryDirectory(), 'batches')
    measured(`programs: ${programs.map(each => each.id).join(', ')}`)
    const logDirectory = temporaryDirectory()
    const kafka = await startApacheCluster(1, [...settings, `log.dirs=${logDirectory}`])
    const origin = { ...kafka, stop: () => kafka.stop().then(() => logDirectory) }
    const writers = [kafkaJsWriter, platformaticWriter, ...programs.map(programWriter)]
    expect(await checkAllPaths(origin, writers)).toMatchObject(
      Object.fromEntries(programs.map(({ id }) => [`${id}-plain`, 60])),
    )
  },
  1_500_000,
)
