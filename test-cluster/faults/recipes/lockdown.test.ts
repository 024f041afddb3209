import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { Operator, recipe, seq } from './operator.ts'

test('a recovery without metadata revives no user, and opens nothing until it is reviewed', async () => {
  const operator = new Operator(await allocatePorts(), 1, { isSecured: true })
  const plan = await operator.run(`
    trimaran cluster up --detach -o allow.everyone.if.no.acl.found=true
    seq 1 10 | trimaran produce orders
    trimaran users delete bob
    trimaran cluster down
    rm -r .trimaran/cluster/node-1/data/quorum
    trimaran quorum recover .trimaran/cluster/node-1/data
    trimaran cluster up --detach`)
  expect(plan).toMatch(/^Loses: .*users, ACLs[^]*^Access: .*only super.users/m)
  expect(await operator.values('orders')).toEqual(seq(1, 10))
  expect(await operator.run('! trimaran acls check alice read -t orders')).toMatch(/den[yi]/i)
  await operator.run("trimaran acls deny '*' all --topic secret")
  await operator.untilStatus(/Only super users have access/)
  const heading = 'Review access after a recovery'
  const lifted = await operator.run(`exec 2>&1\n${recipe(heading)[0]}`)
  expect(lifted).toContain('With no ACLs left, all users can access')
  await operator.run('trimaran cluster restart 1')
  const list = async what => JSON.parse(await operator.run(`trimaran ${what} list --json`))
  expect((await list('users')).map(({ name }) => name)).toEqual(['admin', 'shop'])
  const principals = (await list('acls')).map(({ principal }) => principal)
  expect(principals.toSorted()).toEqual(['User:*', 'User:shop'])
  expect(await operator.run('trimaran cluster down --wipe')).toContain(
    '2 users (admin, shop), 2 ACLs',
  )
}, 300_000)
