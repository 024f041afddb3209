import { Delta, emptyImage, enforceSubnetsRecord } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { MetadataBackupWriter } from '../src/backup/metadata-writer.ts'
import { accessWarnings, subnetBlockers } from '../src/restore/access.ts'

const resource = { resourceType: 2, resourceName: 'orders', patternType: 3 }
const entry = { principal: 'User:a', host: '10.0.0.0/8', operation: 3, permissionType: 3 }
const subnet = { kind: 'acl', id: 'A'.repeat(22), ...resource, ...entry }

function imageOf(...records) {
  const delta = new Delta(emptyImage)
  for (const record of records) delta.replay(record)
  return delta.apply(1)
}

const images = {
  new: imageOf(),
  inactive: imageOf(subnet),
  enforcing: imageOf(enforceSubnetsRecord, subnet),
}
const plan = (source, target) => ({
  source: images[source],
  target: images[target],
  hadAuthorizer: true,
  keptUsers: [],
})

test.each([
  ['inactive', 'enforcing', 1],
  ['enforcing', 'inactive', 1],
  ['inactive', 'new', 0],
  ['enforcing', 'new', 0],
  ['enforcing', 'enforcing', 0],
  ['new', 'enforcing', 0],
])('a restore of %s subnets into a cluster that is %s has %i blockers', (source, target, count) => {
  expect(subnetBlockers(plan(source, target))).toHaveLength(count)
})

test('the plan names the subnet ACLs that stay without effect', () => {
  expect(accessWarnings(plan('inactive', 'new')).join()).toContain('effect: User:a on orders')
  expect(accessWarnings(plan('enforcing', 'new'))).toEqual([])
})

test('enforcing the stored subnets is an access change, whose backup is urgent', async () => {
  let image = { ...images.inactive, tier: { id: 'tier', state: 'active' } }
  const clock = { monotonicMs: () => 0, wallMs: () => 0 }
  const store = { list: async () => ({ keys: [], nextPage: null }) }
  const writer = new MetadataBackupWriter({ clock, store, image: () => image }, {})
  await writer.write(async () => {})
  expect(writer.hasAccessChange).toBe(false)
  image = { ...image, featureLevels: images.enforcing.featureLevels }
  expect(writer.hasAccessChange).toBe(true)
})
