import { createAcls } from '@trimaran/admin/acls'
import { withClient } from '@trimaran/client'
import { aclOperations, aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { similarUserWarnings } from '../src/access/similar-names.ts'

test('a user who may not list the users can set the quota of one', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  }
  await using cluster = await startCluster({ nodes: 1, config })
  const { bootstrapServers } = cluster
  // The cluster's first ACL denies every operation on it that the ACL does not allow.
  const acl = {
    resourceType: resourceTypes.cluster,
    resourceName: 'kafka-cluster',
    patternType: patternTypes.literal,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: aclOperations.alterConfigs,
    permissionType: aclPermissions.allow,
  }
  await withClient({ bootstrapServer: bootstrapServers }, client => createAcls(client, [acl]))
  const { api } = await testConsole({ bootstrapServers })
  await expect.poll(() => api.request('users')).toMatchObject({ status: 403 })
  const input = { entity: { user: 'ann' }, values: { producer_byte_rate: 1000 } }
  expect(await api.run('set-quotas', input)).toEqual({ sentence: expect.any(String) })
})

test('a cluster without the API that lists users is not asked for them', async () => {
  const client = { anyBroker: async () => ({ versionOf: () => null }) }
  expect(await similarUserWarnings({ client }, 'ann')).toEqual([])
})
