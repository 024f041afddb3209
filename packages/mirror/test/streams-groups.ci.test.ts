import { KafkaConnection } from '@trimaran/client'
import { alterConfigs, groupResource } from '@trimaran/admin/configs'
import {
  stoppedStreamsGroup,
  storing,
  streamsMember,
} from '@trimaran/test-support/cli/streams-groups'
import { expect, onTestFinished, test, vi } from 'vitest'
import { promote } from '../src/cutover/promote.ts'
import { planMirror } from '../src/plan/plan.ts'
import { mirrorFactory } from './cutover/clusters.ts'

const mirrored = await mirrorFactory()

/** Mirrors the input of a stopped application, which has one state store. */
async function mirroredApplication() {
  const mirror = await mirrored()
  const { name, source } = mirror
  const topology = storing([name], [`${name}-sums-changelog`])
  await alterConfigs(source.client, [groupResource(name)], [['streams.num.standby.replicas', '1']])
  await stoppedStreamsGroup(source.client, name, topology, 1)
  const plan = async (topics = [name]) => {
    const { issues } = await planMirror(mirror.context, { ...mirror.options, topics })
    return issues.map(each => each.message).join('\n')
  }
  return { ...mirror, topology, plan }
}

test('the plan names the internal topics and configs that would stay behind', async () => {
  const { name, plan } = await mirroredApplication()
  const planned = await plan()
  expect(planned).toContain(`topics that stay on the source: ${name}-sums-changelog.`)
  expect(planned).toContain('(streams.num.standby.replicas=1). Set them with trimaran configs')
  expect(planned).not.toContain('group.protocol')
  expect(await plan([name, `${name}-sums-changelog`])).not.toContain('stay on the source')
})

test('a target without streams groups is reported in the plan and before the consent', async () => {
  const { name, target, context, options, events, plan } = await mirroredApplication()
  const { versionOf } = KafkaConnection.prototype
  const spy = vi.spyOn(KafkaConnection.prototype, 'versionOf').mockImplementation(function (api) {
    const isTarget = target.cluster.bootstrapServers.endsWith(`:${this.port}`)
    return isTarget && api.name.startsWith('Streams') ? null : versionOf.call(this, api)
  })
  onTestFinished(() => spy.mockRestore())
  const advice = new RegExp(`Streams group ${name} .* group.protocol=classic`)
  const planned = await plan()
  expect(planned).toMatch(advice)
  expect(planned).toContain('Set num.standby.replicas in the application')
  expect(planned).not.toContain('configs alter')
  events.length = 0
  const confirm = async () => !advice.test(events.join())
  await expect(promote(context, { ...options, confirm })).rejects.toThrow('was not changed')
})

test('the promotion waits for the members, and the application resumes on the target', async () => {
  const { name, source, target, context, options, topology } = await mirroredApplication()
  const running = streamsMember(source.client, name, topology)
  await running.awaitTasks()
  await expect(promote(context, options)).rejects.toThrow(/has members on the source \(.* at /)
  await running.leave()
  await promote(context, options)
  await streamsMember(target.client, name, topology).awaitTasks()
  expect((await target.committed())[0]).toBe(1)
})

test('members without tasks or offsets also prevent the promotion', async () => {
  const { name, source, context, options } = await mirrored()
  await streamsMember(source.client, name, storing([name, 'absent'], [])).join()
  await expect(promote(context, options)).rejects.toThrow('has members on the source')
})
