import { command } from '@trimaran/test-support/cli/in-process-cli'
import { begin } from '@trimaran/test-support/testkit/transactions'
import { Producer } from '@trimaran/client'
import { expect, test, vi } from 'vitest'
import { salvage } from '../../src/salvage/salvage.ts'
import { failOver } from '../../src/standby/failover.ts'
import { mirrorFactory } from '../cutover/clusters.ts'

const create = await mirrorFactory()
const compacted = { 'cleanup.policy': 'compact' }

/** `missing` are the keys and values that the source receives after the copy. */
async function failedOver(configs, missing) {
  const mirror = await create(configs)
  const { name, source, target, context, options } = mirror
  for (const [key, value] of missing) await source.produce(value, { key })
  await failOver(context, options)
  const servers = `--source ${source.cluster.bootstrapServers} -b ${target.cluster.bootstrapServers}`
  return {
    ...mirror,
    save: (more = {}) => salvage(context, { ...options, ...more }),
    cli: (line, topic = name) => command(`mirror ${line} -t ${topic} ${servers}`),
    values: async () => (await target.read()).map(each => each.split(':')[1]),
  }
}

/** Runs `action` instead of the first flush, with a function that performs it. */
function atFirstFlush(action) {
  const { flush } = Producer.prototype
  return vi.spyOn(Producer.prototype, 'flush').mockImplementationOnce(function () {
    return action(() => flush.call(this))
  })
}

test('the advice of status copies the committed records once, after which status passes', async () => {
  const { name, source, target, cli, values } = await failedOver({}, [['key', 'lost']])
  await (await begin(source.client, name, name)).abort()
  await source.produce('lost too')
  await target.produce('new')
  const advice = expect.stringContaining('trimaran mirror salvage')
  expect(await cli('status')).toMatchObject({ code: 1, stdout: advice })
  expect((await cli('salvage --dry-run')).stdout).toContain('Would copy 2 records.')
  expect(await cli('salvage')).toMatchObject({ code: 1, stderr: expect.stringContaining('--yes') })
  expect(await values()).toEqual(['first', 'new'])
  for (const count of [2, 0])
    expect((await cli('salvage --yes')).stdout).toContain(`Copied ${count} records.`)
  expect(await values()).toEqual(['first', 'new', 'lost', 'lost too'])
  expect(await cli('status')).toMatchObject({ code: 0 })
  const last = async ({ cluster }) => {
    const { stdout } = await command(
      `consume ${name} -o earliest -e -f json -b ${cluster.bootstrapServers}`,
    )
    return JSON.parse(stdout.trim().split('\n').at(-1))
  }
  const { timestampMs, key } = await last(source)
  expect(await last(target)).toMatchObject({ timestampMs, key })

  await source.produce('stray')
  expect((await cli('salvage --yes')).stdout).toContain('Copied 1 record.')
})

test('in a compacted topic, a key that was rewritten since the failover keeps its value', async () => {
  const missing = [
    ['a', 'old a'],
    ['b', 'old b'],
    ['b', 'later b'],
  ]
  const { target, save, values } = await failedOver(compacted, missing)
  await target.produce('new a', { key: 'a' })
  expect((await save()).partitions).toMatchObject([{ recordCount: 2, skippedCount: 1 }])
  expect(await values()).toEqual(['first', 'new a', 'old b', 'later b'])
})

test('a key that an application writes during the salvage ends with that value', async () => {
  const { target, save, values } = await failedOver(compacted, [['a', 'old']])
  using _ = atFirstFlush(flush => target.produce('new', { key: 'a' }).then(flush))
  await save()
  expect(await values()).toEqual(['first', 'new', 'old', 'new'])
})

test.for([
  [{}, 'fnabc'],
  [compacted, 'fnabcn'],
])('a command that is killed after a write resumes, with %j', async ([configs, initials]) => {
  const missing = ['a', 'b', 'c'].map(key => [key, key.repeat(100_000)])
  const { target, save, values } = await failedOver(configs, missing)
  using _ = atFirstFlush(async flush => {
    await target.produce('new', { key: 'a' }).then(flush)
    throw new Error('crashed')
  })
  await expect(save()).rejects.toThrow('crashed')
  await save()
  expect((await values()).map(each => each[0]).join('')).toBe(initials)
})

test('a compacted topic that has lost records since the failover is not salvaged', async () => {
  const configs = { 'cleanup.policy': 'compact,delete' }
  const { name, target, save } = await failedOver(configs, [['a', 'old']])
  await target.produce('new', { key: 'a' })
  await command(`topics truncate ${name} --yes -b ${target.cluster.bootstrapServers}`)
  expect(await save()).toEqual({
    partitions: [],
    schemaCount: 0,
    problems: [expect.stringContaining('could therefore revive a deleted key')],
  })
})

test('an open transaction on the source is reported, and the rest follows once it ends', async () => {
  const { name, source, save, values } = await failedOver({}, [['key', 'lost']])
  const producer = await begin(source.client, name, name)
  expect((await save()).problems).toEqual([expect.stringContaining('open transaction')])
  await producer.commit()
  await expect.poll(async () => (await save()).problems).toEqual([])
  expect(await values()).toEqual(['first', 'lost', name])
})

test('a topic that was never mirrored is salvaged once it is named and created', async () => {
  const { name, source, target, cli } = await failedOver({}, [])
  const other = `${name}.other`
  await source.cluster.createTopic({ name: other, partitions: 2 })
  await (await begin(source.client, other, other)).commit()
  expect((await cli('status', `${name}*`)).stdout).toContain('salvage --topic NAME')
  expect((await cli('salvage --yes', other)).stdout).toContain('Create it with')
  await target.cluster.createTopic({ name: other, partitions: 2 })
  for (const count of ['1 record', '0 records'])
    expect((await cli('salvage --yes', other)).stdout).toContain(`Copied ${count}.`)
})

test('records are not copied if the target has given their schema IDs to other schemas', async () => {
  const { save, values } = await failedOver({}, [['key', 'lost']])
  const issues = [{ blocksCopy: true, message: 'Schema IDs conflict.' }]
  const schemas = { check: async () => ({ issues }) }
  await expect(save({ schemas })).rejects.toThrow(/IDs conflict.*encode them again/s)
  expect(await values()).toEqual(['first'])
})

test('a missing schema is copied even if no record is missing', async () => {
  const { save } = await failedOver({}, [])
  const schemas = { check: async () => ({ issues: [], imports: [{}] }), copy: vi.fn<() => void>() }
  expect(await save({ schemas })).toEqual({ partitions: [], schemaCount: 1, problems: [] })
  expect(schemas.copy).toHaveBeenCalledOnce()
})
