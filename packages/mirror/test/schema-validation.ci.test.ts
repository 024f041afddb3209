import { ClusterClient } from '@trimaran/client'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { configValue, readConfigs } from '../src/plan/mirrored-configs.ts'
import { planMirror } from '../src/plan/plan.ts'
import { prepareTarget, syncTopics } from '../src/plan/prepare.ts'
import { clock } from './copy/fixture.ts'

const key = 'confluent.value.schema.validation'
const source = await startCluster({ registry: true })
afterAll(() => source.stop())

async function startTarget(options = {}) {
  const cluster = await startCluster(options)
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(async () => {
    await client.close()
    await cluster.stop()
  })
  return {
    cluster,
    client,
    /** Returns the output of a command that must succeed. */
    async mirror(line: string): Promise<string> {
      const addresses = `--source ${source.bootstrapServers} -b ${bootstrapServers}`
      const { code, stdout, stderr } = await command(`mirror ${line} ${addresses}`)
      expect({ code, stdout, stderr }).toMatchObject({ code: 0 })
      return stdout + stderr
    },
    config: async (topic: string, name: string) =>
      configValue((await readConfigs(client, [topic])).get(topic), name),
  }
}

const warnings = (output: string) =>
  output.replaceAll(/\s+/g, ' ').match(/\S+: Schema ID validation is not copied/g)
const warningFor = (topic: string) => `${topic}: Schema ID validation is not copied`

test('a target without a registry gets the topics without validation, with warnings', async () => {
  const { cluster, mirror, config } = await startTarget()
  for (const name of ['created', 'reused'])
    await source.createTopic({ name, configs: { [key]: 'true' } })
  await source.createTopic({ name: 'later' })
  await cluster.createTopic({ name: 'reused' })
  const topics = '--topic created --topic reused --topic later'
  expect(await mirror(`plan ${topics}`)).toMatch(/created, reused: Schema ID validation is not/)
  const run = await mirror(`run ${topics} --until-caught-up`)
  expect(warnings(run)).toEqual([warningFor('reused')])
  expect(run).toContain('schema.registry.listener')

  // A standby that release 0.7.0 created also has an existing mirror that lacks the key.
  const changes = `--set ${key}=true --set retention.ms=86400000`
  await command(`configs alter topic later ${changes} -b ${source.bootstrapServers}`)
  expect(warnings(await mirror('promote --topic later --yes --allow-running-producers'))).toEqual([
    warningFor('later'),
  ])
  expect(await config('later', 'retention.ms')).toBe('86400000')
  expect([await config('later', key), await config('created', key)]).toEqual([undefined, undefined])
})

test('a topic that a standby adds later gets one warning, although its plan is not shown', async () => {
  const { client: target } = await startTarget()
  await source.createTopic({ name: 'added', configs: { [key]: 'true' } })
  const messages: string[] = []
  const context = {
    source: new ClusterClient({ bootstrapServers: source.bootstrapServers }),
    target,
    clock,
    signal: new AbortController().signal,
    onEvent: ({ message }) => messages.push(message),
  }
  onTestFinished(() => context.source.close())
  const plan = await planMirror(context, { topics: ['added'] }, { checksReadiness: false })
  await prepareTarget(context, { ...plan, issues: [] })
  expect(await syncTopics(context, ['added'])).toEqual([])
  expect(warnings(messages.join(' '))).toEqual([warningFor('added')])
})

test('a target with a registry gets the validation', async () => {
  const { cluster, mirror, config } = await startTarget({ registry: true })
  for (const name of ['new', 'empty'])
    await source.createTopic({ name, configs: { [key]: 'true' } })
  await cluster.createTopic({ name: 'empty' })
  expect(warnings(await mirror('run --topic new --topic empty --until-caught-up'))).toBeNull()
  expect([await config('new', key), await config('empty', key)]).toEqual(['true', 'true'])
})
