import { Prng, randomUuid, runToCompletion } from '@trimaran/common'
import {
  aclOperations,
  aclPermissions,
  Authorizer,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { emptyImage } from '../src/image/image.ts'
import { AclIndexer } from '../src/security/acl-index.ts'
import { encodeRecords, MetadataLoader, PersistentMap } from '../src/index.ts'
import { encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'

const settings = { superUsers: new Set(), allowsIfNoAclFound: false }
const names = ['*', 'a', 'b', 'ab', 'ba', 'abc']
const types = [resourceTypes.topic, resourceTypes.group]
const principals = ['User:alice', 'User:bob']

const randomAcl = random => ({
  resourceType: random.pick(types),
  resourceName: random.pick(names),
  patternType: random.pick([patternTypes.literal, patternTypes.prefixed]),
  principal: random.pick(principals),
  host: '*',
  operation: aclOperations.read,
  permissionType: random.pick([aclPermissions.allow, aclPermissions.allow, aclPermissions.deny]),
})

const requests = types.flatMap(resourceType =>
  principals.flatMap(principal =>
    [...names, 'abcd', 'c'].map(resourceName => ({
      principal,
      host: '10.0.0.1',
      operation: aclOperations.read,
      resourceType,
      resourceName,
    })),
  ),
)

const decisionsOf = authorizer =>
  requests.map(request => {
    const { isAllowed, rule } = authorizer.decide(request)
    return `${isAllowed} ${rule} ${authorizer.allowsOnAny(request)}`
  })

test('an updated index decides like a new one, and no later change affects it', () => {
  const random = new Prng(1)
  const editor = PersistentMap.empty().edit()
  const indexer = new AclIndexer(settings)
  const versions = []
  for (let round = 0; round < 300; round++) {
    for (let count = random.between(1, 5); count > 0; count--) {
      const id = `id-${random.between(0, 15)}`
      if (random.pick([true, false])) editor.set(id, randomAcl(random))
      else editor.delete(id)
    }
    const acls = editor.freeze()
    const index = indexer.indexOf({ ...emptyImage, acls })
    versions.push({ index, expected: decisionsOf(new Authorizer(acls.values(), settings)) })
  }
  for (const { index, expected } of versions)
    expect(decisionsOf(index.authorizer)).toEqual(expected)
})

function aclEntry(count, seed) {
  const random = new Prng(seed)
  return encodeRecords(
    Array.from({ length: count }, () => ({
      kind: 'acl',
      id: randomUuid(random),
      ...randomAcl(random),
    })),
  )
}

test.for(['an entry', 'a snapshot'])('the ACLs of %s are indexed before publication', source => {
  const entries = [aclEntry(3, 1), aclEntry(640, 2)].map((payload, offset) => ({ offset, payload }))
  const reference = new MetadataLoader({ publishers: [] })
  runToCompletion(reference.applyInSteps(entries, 2))
  const aclIndexer = new AclIndexer(settings)
  const loader = new MetadataLoader({ publishers: [], aclIndexer })
  runToCompletion(loader.applyInSteps(entries.slice(0, 1), 1))
  const before = loader.image
  const { authorizer } = aclIndexer.indexOf(before)
  const decisions = decisionsOf(authorizer)
  const withChanges = vi.spyOn(Authorizer.prototype, 'withChanges')
  onTestFinished(() => withChanges.mockRestore())
  const steps =
    source === 'an entry'
      ? loader.applyInSteps(entries.slice(1), 2)
      : loader.loadSnapshotInSteps(encodeSnapshot(reference.image), 2)
  let count = 0
  for (const _ of steps) {
    count++
    expect(loader.image).toBe(before)
    expect(aclIndexer.indexOf(before).authorizer).toBe(authorizer)
  }
  // A step per record, and then four operations per ACL in steps of 32.
  expect(count).toBeGreaterThan(640 + 70)
  expect(withChanges).toHaveBeenCalledTimes(1)
  expect(decisionsOf(aclIndexer.indexOf(loader.image).authorizer)).toEqual(
    decisionsOf(new Authorizer(reference.image.acls.values(), settings)),
  )
  expect(withChanges).toHaveBeenCalledTimes(1)
  expect(decisionsOf(authorizer)).toEqual(decisions)
})

test('a DENY for an invalid subnet is listed as unenforced until it is removed', () => {
  const indexer = new AclIndexer(settings)
  const deny = {
    ...randomAcl(new Prng(1)),
    permissionType: aclPermissions.deny,
    host: '10.0.0.0/33',
  }
  const unenforced = acls => [
    ...indexer.indexOf({ ...emptyImage, acls: PersistentMap.from(acls) }).unenforced,
  ]
  const allow = ['allow', { ...deny, permissionType: aclPermissions.allow }]
  expect(unenforced([allow, ['deny', deny]])).toEqual([deny])
  expect(unenforced([allow])).toEqual([])
})
