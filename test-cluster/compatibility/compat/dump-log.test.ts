import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, isolatedEnvironment, runOk } from '../../support/run.ts'

const dumpModule = join(import.meta.dirname, '../../../packages/dump/src/index.ts')
const timeoutMs = 180_000

describe('trimaran dump-log on a running node', { timeout: timeoutMs }, () => {
  let cluster: CliCluster
  let data: string
  beforeAll(async () => {
    cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1 })
    data = cluster.dataDirectory(1)
    await cluster.createTopic('dumped', 1)
    const amount = ['--num-records', '5000', '--record-size', '100']
    await cluster.trimaran('perf', 'produce', 'dumped', ...amount)
    await cluster.trimaran('consume', 'dumped', '--group', 'readers', '--from-beginning', '-e')
  })
  afterAll(async () => cluster?.down())

  const dump = async (...args: readonly string[]): Promise<string> => {
    const { stdout } = await runOk(process.execPath, [cliMain, 'dump-log', data, ...args], {
      env: isolatedEnvironment({ NO_COLOR: '1' }),
    })
    return stdout
  }

  test('finds every partition whole', async () => {
    const partitions = (await dump('--json')).trim().split('\n')
    const found = partitions.map(line => JSON.parse(line) as Record<string, unknown>)
    expect(found).toContainEqual(
      expect.objectContaining({ directory: join(data, 'dumped-0'), recordCount: 5000 }),
    )
    expect(found.every(({ problemCount }) => problemCount === 0)).toBe(true)
  })

  test('reads the metadata log, which the node has locked', async () => {
    const metadata = await dump('--metadata')
    expect(metadata).toMatch(/epoch \d+ {2}leaderChange \{"leaderId":1,/)
    expect(metadata).toMatch(
      /epoch \d+ {2}topic \{"topicId":"[^"]{22}","name":"dumped","isNeverCompacted":true\}/,
    )
  })

  test.skipIf(!hasApacheKafka)("prints the same lines as Apache's tool", async () => {
    const logs = readdirSync(data)
      .filter(name => /^(dumped|__consumer_offsets)-\d+$/.test(name))
      .map(name => join(data, name, `${'0'.repeat(20)}.log`))
    for (const [option, name] of [
      ['--print-data-log', 'printDataLog'],
      ['--offsets-decoder', 'offsetsDecoder'],
    ] as const) {
      const files = name === 'printDataLog' ? logs : logs.filter(path => path.includes('__'))
      const theirs = await apache('kafka-dump-log', ['--files', files.join(','), option])
      const options = JSON.stringify({ files, [name]: true })
      const source = `import { dumpLogScript } from ${JSON.stringify(dumpModule)}; await dumpLogScript(${options})`
      const ours = await runOk(process.execPath, ['--input-type=module', '--eval', source], {
        env: isolatedEnvironment({}),
      })
      expect(ours.stdout).toBe(theirs.stdout)
    }
  })
})
