import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createAcls } from '@trimaran/admin/acls'
import { ClusterClient } from '@trimaran/client'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const { cluster, client, script } = await sharedCluster(1, {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:root',
})
const run = (line: string, input?: string) =>
  command(`${line} -b ${cluster.bootstrapServers}`, input)
const json = async (line: string) => JSON.parse((await run(`${line} --json`)).stdout)

describe('acls', () => {
  test('check names the rule that decides', async () => {
    await run('acls allow ann read,write --topic orders-* --group billing')
    await run('acls deny * write --topic orders-audit')
    const responses = [
      ['ann describe --topic orders-1', 0, '"allow User:ann read on topic orders-*"'],
      ['ann write --topic orders-audit', 1, '"deny User:* write on topic orders-audit"'],
      ['ann read --group billing', 0, '"allow User:ann read on group billing"'],
      ['eve read --topic orders-1', 1, "none of the resource's ACLs allows"],
      ['ann read --topic other', 1, 'allow.everyone.if.no.acl.found is false'],
      ['root alter --cluster', 0, 'super.users'],
    ]
    for (const [question, code, rule] of responses) {
      const outcome = await run(`acls check ${question}`)
      expect(outcome).toMatchObject({ code, stdout: expect.stringContaining(rule), stderr: '' })
    }
  })

  test('check warns that the client address may change the result', async () => {
    await run('acls allow bob read --topic inner --host 10.0.0.1')
    const without = await run('acls check bob read --topic inner')
    expect([without.code, without.stderr]).toEqual([1, expect.stringContaining('--host')])
    expect((await run('acls check bob read --topic inner --host 10.0.0.1')).code).toBe(0)
  })

  test('list warns about hosts that match no client', async () => {
    await run('acls deny dan read --topic hosts --host ::1')
    expect((await run('acls list --topic hosts')).stderr).toBe('')
    const resource = { resourceType: 2, resourceName: 'hosts', patternType: 3 }
    const entry = { principal: 'User:dan', host: 'app.example', operation: 3, permissionType: 2 }
    await createAcls(client, [{ ...resource, ...entry }])
    expect((await run('acls list --topic hosts')).stderr).toMatch(/match no client.*app\.example/)
    await run('acls delete --topic hosts --yes')
  })

  test('list shows all ACLs that apply to a name, and delete removes only exact matches', async () => {
    await run('acls allow cat read --topic pay* --topic payments')
    const names = async () =>
      (await json('acls list --topic payments')).map(acl => acl.resourceName)
    expect(await names()).toEqual(['pay', 'payments'])
    expect((await run('acls delete --topic payments --dry-run')).stdout).toContain('Would delete')
    expect(await names()).toEqual(['pay', 'payments'])
    expect((await run('acls delete --topic payments --yes')).stdout).toBe(
      'Deleted: allow User:cat read on topic payments\n',
    )
    expect(await names()).toEqual(['pay'])
  })

  test('a name with control characters is shown escaped', async () => {
    const outputs = [await run('acls allow a\u001B[2J read --group g'), await run('acls list')]
    outputs.push(await script('kafka-acls', '--list'))
    for (const { stdout } of outputs) expect(stdout).toMatch(/User:a\\\w+\[2J/)
  })
})

test.each([
  ['acls allow ann write --group g', 'A group supports the operations read,'],
  ['acls allow ann read,write --group g', 'None of these resources supports the operation write'],
  ['acls allow ann eat --topic t', '"eat" is not a valid operation'],
  ['acls allow ann read', 'Specify a resource'],
  ['acls deny ann read --topic t --host 10.0.0.0/33', 'an IP address or a subnet'],
  ['acls deny ann read --topic pay* --literal', "write 'pay*' without --literal"],
  ['acls deny ann read --topic **', "for all names, write '*'"],
  ['acls deny ann read --group a,b', 'add one ACL for each name'],
  ['acls deny ann* read --topic t', 'a rule names one user or User:*'],
  ['acls deny user:ann read --topic t', 'write the principal as User:ann'],
  ['acls deny ann\u200B read --topic t', 'invisible character; write "ann"'],
  ['users set User:ann', 'write "ann"'],
  ['quotas set --client-id app* producer_byte_rate=1', '* is not a wildcard'],
  ['quotas set --user ann producer_byte_rate=0,500', 'has a comma'],
  ['topics create t --partitions 0x10', '--partitions: "0x10" is hexadecimal'],
  ['topics create t --config retention.ms=1M', 'minutes or months'],
  ['consume t --partition 1,200', '--partition must be a whole number'],
  ['perf produce t --duration 1500ms', '--duration must be a whole number of seconds'],
  ['acls delete', 'Specify the ACLs to delete'],
  ['users set ann --iterations 10', '4096 to 16384'],
  ['users set ann --password-file -', 'The password is empty'],
  ['quotas set producer_byte_rate=1', 'Specify the quota entity'],
  ['quotas set --user ann producer_byte_rate=fast', 'must be a number'],
])('%s is rejected', async (line, words) => {
  expect(await run(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(words) })
})

test('an ACL that is unlikely to match is stored only on request, marked and deleted', async () => {
  expect(await run('acls allow amy read --group g* --literal')).toMatchObject({ code: 0 })
  expect((await run('acls deny amy read --topic t* --literal --exact')).code).toBe(0)
  expect(await run('acls list --user amy')).toMatchObject({
    stdout: expect.stringMatching(/topic t\* \(literal\).*unlikely to match/),
    stderr: expect.stringContaining('no topic can have this name'),
  })
  expect(await json('acls delete --user amy --yes')).toHaveLength(2)
})

test("a user's ACLs include those for all users, except in JSON", async () => {
  await run('acls deny * delete --topic everyone')
  expect((await run('acls list --user zoe')).stdout).toContain('topic everyone')
  expect(await json('acls list --user zoe')).toEqual([])
})

test('config values and quotas accept units', async () => {
  await run('topics create units --config retention.ms=2d')
  await run('configs alter topic units --set retention.bytes=10MB')
  const { stdout } = await run('configs describe topic units')
  expect(stdout).toMatch(/retention\.ms\s+172800000/)
  expect(stdout).toMatch(/retention\.bytes\s+10000000/)
  expect(await json('quotas set --user rae producer_byte_rate=1,500kB/s')).toMatchObject([
    { values: { producer_byte_rate: 1_500_000 } },
  ])
  await run('quotas delete --user rae')
})

test('a subnet is accepted as a host, and check evaluates it', async () => {
  expect((await run('acls allow sue read --topic net --host 10.0.0.0/8')).code).toBe(0)
  const check = (host: string) => run(`acls check sue read --topic net --host ${host}`)
  expect([(await check('10.1.2.3')).code, (await check('11.1.2.3')).code]).toEqual([0, 1])
  expect((await run('acls list --user sue')).stderr).toBe('')
  expect(await json('acls enforce-subnets')).toEqual([])
  expect(await json('acls delete --yes --host 10.0.0.0/8')).toHaveLength(1)
})

test('a subnet that the cluster stores without enforcing it is not reported as a success', async () => {
  const { request } = ClusterClient.prototype
  // Releases up to 0.6.0 do not report the feature.
  const spy = vi.spyOn(ClusterClient.prototype, 'request').mockImplementation(async function (
    ...args
  ) {
    return { ...(await request.apply(this, args)), finalizedFeatures: [] }
  })
  onTestFinished(() => spy.mockRestore())
  const failure = { code: 1, stdout: '', stderr: expect.stringContaining('have no effect') }
  expect(await run('acls allow sue read --topic net --host 10.0.0.0/8')).toMatchObject(failure)
  expect((await run('acls list --user sue')).stderr).toContain(
    `trimaran acls enforce-subnets --bootstrap-server ${cluster.bootstrapServers}`,
  )
  expect(await json('acls enforce-subnets --dry-run')).toMatchObject([{ host: '10.0.0.0/8' }])
  expect(await run('acls enforce-subnets --yes')).toMatchObject(failure)
  await run('acls delete --yes --user sue')
})

test('a user gets a random password once, and keeps it without --replace', async () => {
  expect((await run('users create shop')).stdout).toMatch(/^[\da-f]{32}\n$/)
  expect(await run('users create shop')).toMatchObject({ code: 1, stdout: '' })
  const changed = await run('users set shop --password-file - --mechanism SCRAM-SHA-512', 'new\r\n')
  expect(changed.stderr).toContain('SCRAM-SHA-256 is unchanged')
  expect(changed.stderr).toContain('No listener of node 1 enables SCRAM-SHA-512')
  expect((await json('users list')).map(user => user.credentials.length)).toEqual([2])
  await run('users delete shop')
  expect(await json('users list')).toEqual([])
})

test('quotas are set, listed and deleted', async () => {
  await run('quotas set --user * producer_byte_rate=2MiB consumer_byte_rate=1.5M')
  await run('quotas set --user ann --client-id app request_percentage=20')
  expect(await json('quotas list --user *')).toEqual([
    {
      entity: { user: null },
      values: { producer_byte_rate: 2_097_152, consumer_byte_rate: 1_500_000 },
    },
  ])
  await run('quotas delete --user *')
  expect((await run('quotas list')).stdout).toMatch(
    /^USER .*\nann +app +- +request_percentage +20\n$/,
  )
  expect((await run('quotas delete --user ann')).code).toBe(1)
})

test('kafka-acls grants a role its operations, and removes nothing without confirmation', async () => {
  const acls = (line: string) => script('kafka-acls', `${line} --topic role`)
  await acls('--add --allow-principal User:dan --producer --transactional-id till')
  const ofDan = async () =>
    (await json('acls list --user dan')).map(acl => `${acl.resourceName} ${acl.operation}`)
  expect(await ofDan()).toEqual([
    'role write',
    'role create',
    'role describe',
    'till write',
    'till describe',
  ])
  expect(await acls('--remove')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--force'),
  })
  await acls('--remove --force --operation Create')
  expect((await acls('--list')).stdout).toBe(
    `Current ACLs for resource \`ResourcePattern(resourceType=TOPIC, name=role, patternType=LITERAL)\`:
\t(principal=User:dan, host=*, operation=WRITE, permissionType=ALLOW)
\t(principal=User:dan, host=*, operation=DESCRIBE, permissionType=ALLOW)

`,
  )
})
