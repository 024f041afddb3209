import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { expect, test } from 'vitest'

const { script } = await sharedCluster(1, {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
})
const add = (line: string) =>
  script('kafka-acls.sh', `--authorizer-properties zookeeper.connect=z:2181 --add ${line}`)

test('a command that locks itself out completes, and both it and the next one explain that', async () => {
  const advice = 'does not bypass ACLs'
  expect((await add('--allow-principal User:a --topic t')).stderr).not.toContain(advice)
  const locking = await add('--allow-principal User:a --cluster --group g --transactional-id x')
  expect(locking).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('may no longer change'),
  })
  expect(locking.stdout.match(/(?<=resourceType=)\w+/g)).toEqual([
    'GROUP',
    'TRANSACTIONAL_ID',
    'CLUSTER',
  ])
  const next = await add('--allow-principal User:b --topic t')
  expect(next).toMatchObject({ code: 1, stderr: expect.stringContaining(advice) })
})
