import { zeroUuid } from '@trimaran/common'
import { mirrorFormatVersion } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { BackedUpCluster, recoveryPointMs } from './support/backed-up-cluster.ts'
import { World } from './support/owning-cluster.ts'

test('a restore drops mirror states, and does not advise discarding the only copy', async () => {
  const world = new World()
  world.formatVersion = mirrorFormatVersion
  const lost = await BackedUpCluster.start(world)
  const promoted = ['preparing', 'mirroring', 'promoted']
  const histories = {
    copying: ['preparing', 'mirroring'],
    moved: promoted,
    replaying: [...promoted, 'frozen'],
    replayed: [...promoted, 'frozen', 'returned'],
  }
  for (const [name, states] of Object.entries(histories)) {
    await lost.base.metadata.topic(name, [[1]])
    const { id: topicId } = lost.image.topicsByName.get(name)
    const mirror = { topicId, sourceClusterId: 'old', sourceTopicId: zeroUuid, details: '' }
    for (const [expectedRevision, state] of states.entries()) {
      const request = { validateOnly: false, topics: [{ ...mirror, state, expectedRevision }] }
      expect(await lost.base.metadata.request('alterMirrors', request)).toMatchObject({
        errorCode: 0,
      })
    }
  }
  await world.run(recoveryPointMs)
  lost.base.isStopped = true
  const restored = await BackedUpCluster.start(world)
  const { warnings } = await restored.restore()
  expect(warnings.filter(each => each.includes('mirror'))).toEqual([
    expect.stringMatching(/: copying, replayed\. .*mirror them again/),
    expect.stringMatching(/: replaying\. Keep them/),
  ])
  for (const name of Object.keys(histories))
    expect(restored.image.topicsByName.get(name).mirror).toBeUndefined()
})
