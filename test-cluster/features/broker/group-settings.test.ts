import { expect, onTestFinished, test } from 'vitest'
import { ClusterClient, softwareOf } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { start } from '@trimaran/test-support/testkit/clusters'

const group = { resourceType: 32, resourceName: 'jobs' }

async function threeNodes() {
  const cluster = await start({ nodes: 3 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close())
  const brokers = await Promise.all(cluster.nodeIds.map(nodeId => client.broker(nodeId)))
  return { cluster, client, brokers }
}

async function ownSettingsAt(broker): Promise<string[]> {
  const { results } = await broker.request(apis.describeConfigs, {
    resources: [{ ...group, configurationKeys: null }],
  })
  return results[0].configs
    .filter(({ configSource }) => configSource === 8)
    .map(({ name, value }) => `${name}=${value}`)
}

async function levelAt(broker, feature: string): Promise<number> {
  const { finalizedFeatures } = await broker.request(apis.apiVersions, softwareOf('test'))
  return finalizedFeatures.find(({ name }) => name === feature)?.maxVersionLevel ?? 0
}

test("every broker has a group's configs once the change is acknowledged, and reset removes them", async () => {
  const { cluster, client, brokers } = await threeNodes()
  const configs = [
    { name: 'share.auto.offset.reset', value: 'by_duration:PT1H', configOperation: 0 },
  ]
  await client.request(apis.incrementalAlterConfigs, {
    resources: [{ ...group, configs }],
    validateOnly: false,
  })
  for (const broker of brokers)
    expect(await ownSettingsAt(broker)).toEqual(['share.auto.offset.reset=by_duration:PT1H'])
  expect(
    (await client.request(apis.listConfigResources, { resourceTypes: [32] })).configResources,
  ).toEqual([group])

  const whole = [{ name: 'share.delivery.count.limit', value: '3' }]
  await client.request(apis.alterConfigs, {
    resources: [{ ...group, configs: whole }],
    validateOnly: false,
  })
  expect(await ownSettingsAt(client)).toEqual(['share.delivery.count.limit=3'])

  await cluster.reset()
  for (const broker of brokers) expect(await ownSettingsAt(broker)).toEqual([])
})

test('every broker has a feature level once the change is acknowledged, and reset restores it', async () => {
  const { cluster, client, brokers } = await threeNodes()
  const levels = (): Promise<number[]> =>
    Promise.all(brokers.map(each => levelAt(each, 'group.version')))
  const turnOff = async (upgradeType: number): Promise<number> => {
    const featureUpdates = [{ feature: 'group.version', maxVersionLevel: 0, upgradeType }]
    return (await client.request(apis.updateFeatures, { timeoutMs: 5000, featureUpdates }))
      .errorCode
  }
  expect([await turnOff(1), await turnOff(9)]).toEqual(
    Array(2).fill(errorCodes.INVALID_UPDATE_VERSION),
  )
  expect(await levels()).toEqual([1, 1, 1])
  expect(await turnOff(2)).toBe(errorCodes.NONE)
  expect(await levels()).toEqual([0, 0, 0])
  await cluster.reset()
  expect(await levels()).toEqual([1, 1, 1])
})

test.for([
  ['consumer', 'group.version', apis.consumerGroupHeartbeat],
  ['share', 'share.version', apis.shareGroupHeartbeat],
] as const)(
  'the next heartbeat of a %s group reflects its new interval, and the level of %s',
  async ([type, feature, api]) => {
    const cluster = await start({ nodes: 1 })
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    const member = {
      groupId: group.resourceName,
      memberId: 'm',
      memberEpoch: 0,
      rackId: null,
      subscribedTopicNames: ['a'],
    }
    const asConsumer = {
      instanceId: null,
      rebalanceTimeoutMs: 1000,
      serverAssignor: null,
      topicPartitions: [],
    }
    const coordinator = await client.coordinator(group.resourceName)
    const heartbeat = () => coordinator.request(api, { ...member, ...asConsumer })
    const setLevel = (maxVersionLevel: number) =>
      client.request(apis.updateFeatures, {
        timeoutMs: 5000,
        featureUpdates: [{ feature, maxVersionLevel, upgradeType: 2 }],
      })
    await expect
      .poll(heartbeat, { interval: 5 })
      .toMatchObject({ errorCode: errorCodes.NONE, heartbeatIntervalMs: 200 })

    const configs = [{ name: `${type}.heartbeat.interval.ms`, value: '7000', configOperation: 0 }]
    await client.request(apis.incrementalAlterConfigs, {
      resources: [{ ...group, configs }],
      validateOnly: false,
    })
    expect(await heartbeat()).toMatchObject({ heartbeatIntervalMs: 7000 })

    await setLevel(0)
    expect(await heartbeat()).toMatchObject({
      errorCode: errorCodes.UNSUPPORTED_VERSION,
      errorMessage: expect.stringContaining(`${feature}=1`),
    })
    await setLevel(1)
    expect(await heartbeat()).toMatchObject({ errorCode: errorCodes.NONE })
  },
)
