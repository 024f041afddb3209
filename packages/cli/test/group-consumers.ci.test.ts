import { describe, expect, test } from 'vitest'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { fill } from '@trimaran/test-support/kafka-scripts/kafka-script'

const { cluster, client, script } = await sharedCluster(1)
await cluster.createTopic({ name: 'jobs', partitions: 1 })
await fill(client, 'jobs', 0, 3)

const consume = (line: string) => command(`consume jobs -b ${cluster.bootstrapServers} ${line}`)
const fromStart = (group: string) =>
  cluster.configureGroup(group, { 'share.auto.offset.reset': 'earliest' })
const typeOf = (group: string) => cluster.node(1).broker.groups.summaryOf(group).type

describe('the consumer protocol', () => {
  test('trimaran consume resumes from committed offsets, and waits for its assignment before exiting', async () => {
    const line = '-g own --group-protocol consumer --from-beginning'
    expect((await consume(`${line} -n 1`)).stdout).toBe('record 0\n')
    expect(await consume(`${line} -e`)).toMatchObject({ stdout: 'record 1\nrecord 2\n', code: 0 })
    expect([typeOf('own'), cluster.lagOf('own')]).toEqual(['consumer', 0])
  })

  const line =
    '--topic jobs --from-beginning --max-messages 3 --command-property group.protocol=consumer'

  test('kafka-console-consumer supports it, and lists the settings that it ignores', async () => {
    const more = '--group kafka --command-property session.timeout.ms=9000'
    const { stdout, stderr } = await script('kafka-console-consumer', `${line} ${more}`)
    expect(stdout).toBe('record 0\nrecord 1\nrecord 2\n')
    expect(stderr).toContain('Ignored with group.protocol=consumer: session.timeout.ms.')
    expect([typeOf('kafka'), cluster.lagOf('kafka')]).toEqual(['consumer', 0])
  })

  test('an assignor that the cluster lacks is an error', async () => {
    const more = '--group odd --command-property group.remote.assignor=odd'
    expect(await script('kafka-console-consumer', `${line} ${more}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('UNSUPPORTED_ASSIGNOR'),
    })
  })

  test('if it is disabled, the script warns and joins as a classic member', async () => {
    cluster.failNext({ api: 'consumerGroupHeartbeat', error: 'UNSUPPORTED_VERSION' })
    const { stderr } = await script('kafka-console-consumer', `${line} --group older`)
    expect(stderr).toMatch(
      /Falling back to the classic protocol\.\nProcessed a total of 3 messages/,
    )
    expect(typeOf('older')).toBe('classic')
  })
})

describe('queues', () => {
  const share = (line: string) => script('kafka-console-share-consumer', `--topic jobs ${line}`)

  test('kafka-console-share-consumer releases, rejects and accepts what it has printed', async () => {
    await fromStart('console-share-consumer')
    const one = async (how: string) =>
      (await share(`${how} 1 --formatter-property print.delivery=true`)).stdout
    expect(await one('--release --max-messages')).toBe('Delivery:1\trecord 0\n')
    expect(await one('--reject --max-messages')).toBe('Delivery:2\trecord 0\n')
    expect(await one('--max-messages')).toBe('Delivery:1\trecord 1\n')
    expect(cluster.lagOf('console-share-consumer')).toBe(1)
  })

  test('a record that cannot be printed stays in the queue, unless it is to be rejected', async () => {
    await fromStart('numbers')
    const line = '--group numbers --max-messages 3 --value-deserializer IntegerDeserializer'
    expect(await share(line)).toMatchObject({ code: 1, stdout: '' })
    expect(cluster.lagOf('numbers')).toBe(3)
    expect(await share(`${line} --reject-message-on-error`)).toMatchObject({ code: 0, stdout: '' })
    expect(cluster.lagOf('numbers')).toBe(0)
  })

  test('trimaran consume accepts what it has printed', async () => {
    await fromStart('workers')
    const line = '-g workers --group-protocol share'
    expect((await consume(`${line} -n 2`)).stdout).toBe('record 0\nrecord 1\n')
    expect((await consume(`${line} -n 1`)).stdout).toBe('record 2\n')
  })

  test.each([
    [() => share('--reject --release'), 'At most one of --reject and --release'],
    [() => share('--command-property auto.offset.reset=earliest'), 'share.auto.offset.reset=earl'],
    [() => share('--group own'), /Group own: .*GROUP_ID_NOT_FOUND/],
    [() => consume('-g q --group-protocol share --from-beginning'), 'share.auto.offset.reset'],
    [() => consume('-g q --group-protocol share -e'), 'Use --timeout-ms'],
  ])(
    'options that share groups do not support are rejected with a reason: %#',
    async (run, words) => {
      const { code, stderr } = await run()
      expect(code).toBeGreaterThan(0)
      expect(stderr).toMatch(words)
    },
  )
})
