/** The tests share one cluster, which loses a node after the first group and after the second. */
import { TransactionalProducer, ClusterClient, clientSecurityOf } from '@trimaran/client'
import { createTopics, parseAssignment } from '@trimaran/admin/topics'
import { apis } from '@trimaran/protocol'
import { apiOf } from '@trimaran/test-support/console/console-api'
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { hiddenTopicSentences } from '../../../../packages/console/src/hidden-topics.ts'
import { until } from '../../../support/run.ts'
import { launch, Viewer } from '../viewer.ts'

const password = 'correct horse'
const shop = { topic: 'shop.*', group: 'shop.*', transactionalId: 'shop.*' }
const users = {
  team: { password, acls: [{ allow: 'all', ...shop }] },
  guest: { password, acls: [{ allow: 'describe', ...shop }] },
}
const stack = new AsyncDisposableStack()
const timeout = 120_000
let cluster, client, viewer, admin, team, guest

async function logIn(user: string) {
  const credentials = { user, password: cluster.credentials(user).password }
  const { token } = await apiOf(cluster.consoleUrl, null).request('login', credentials)
  return apiOf(cluster.consoleUrl, token)
}

async function connectAs(user: string) {
  const userClient = new ClusterClient({
    bootstrapServers: cluster.bootstrapServers,
    security: await clientSecurityOf({
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${cluster.credentials(user).password}";`,
    }),
  })
  stack.defer(() => userClient.close())
  return userClient
}

function commit(groupId: string, name: string, committedOffset: number) {
  const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: null }]
  const topics = [{ name, partitions }]
  return until(`the commit of ${groupId}`, async () => {
    const request = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics }
    const coordinator = await client.coordinator(groupId)
    const response = await coordinator.requestUpTo(apis.offsetCommit, 9, request)
    return response.topics[0].partitions[0].errorCode === 0
  })
}

async function textOf(hash: string): Promise<string> {
  await viewer.open(hash)
  return viewer.page.locator('main').innerText()
}

beforeAll(async () => {
  const security = { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users }
  cluster = stack.use(await startCluster({ nodes: 3, console: true, registry: true, security }))
  const adminPassword = cluster.credentials().password
  client = await connectAs('admin')
  const assignments = {
    'shop.orders': '1:2:3',
    'shop.clicks': '3,1',
    'shop.views': '3',
    'shop.carts': '2:1',
    salaries: '1:2:3',
  }
  await createTopics(
    client,
    Object.entries(assignments).map(([name, text]) => ({
      name,
      assignments: parseAssignment(text),
    })),
  )
  await cluster.produce('shop.clicks', { partition: 0, value: 'a' }, { partition: 1, value: 'b' })
  await commit('shop.mixed', 'shop.clicks', 0)
  await commit('shop.mixed', 'salaries', 0)
  await commit('shop.foreign', 'salaries', 0)
  const options = { transactionalId: 'shop.tx', transactionTimeoutMs: 600_000 }
  const producer = await TransactionalProducer.open(client, options)
  for (const topic of ['shop.orders', 'salaries'])
    await producer.send(topic, 0, [{ key: null, value: Buffer.from('open'), headers: [] }])
  const viewCounter = await TransactionalProducer.open(client, {
    ...options,
    transactionalId: 'shop.counter',
  })
  await viewCounter.send('shop.views', 0, [{ key: null, value: Buffer.from('open'), headers: [] }])
  ;[admin, team, guest] = await Promise.all(['admin', 'team', 'guest'].map(logIn))
  viewer = await Viewer.at(stack.use(await launch()), cluster.consoleUrl)
  await viewer.page.getByLabel('Username').fill('admin')
  await viewer.page.getByLabel('Password').fill(adminPassword)
  await viewer.page.keyboard.press('Enter')
  await viewer.sees('Recent incidents')
}, timeout)

afterAll(() => stack.disposeAsync(), timeout)

describe('with all nodes', { timeout }, () => {
  test('a preview says that it also affects topics that the user cannot see', async () => {
    for (const preview of [
      await team.preview('delete-group', { group: 'shop.mixed' }),
      await team.preview('abort-transaction', { id: 'shop.tx' }),
    ]) {
      expect(preview.sentences.join(' ')).toContain('not authorized to describe')
      expect(JSON.stringify(preview)).not.toContain('salaries')
    }
  })

  test('that sentence needs no request that the audit log would record as denied', async () => {
    const teamClient = await connectAs('team')
    const request = vi.spyOn(teamClient, 'request')
    expect(await hiddenTopicSentences(teamClient)).toHaveLength(1)
    expect(request.mock.calls.map(([api]) => api.name)).not.toContain(apis.describeAcls.name)
  })

  test('a group whose offsets are hidden is not said to have none', async () => {
    const { rows } = await guest.request('groups?search=No visible offsets')
    expect(rows).toHaveLength(1)
    expect(JSON.stringify(rows)).toContain('shop.foreign')
  })

  test('a dialog that was opened from a menu returns the focus to the menu button', async () => {
    const { page } = viewer
    await viewer.open('#/topics/shop.orders/settings')
    // The second time, the dialog's code is already loaded, and it opens before the menu closes.
    for (const _ of [1, 2]) {
      await page.getByRole('button', { name: 'More' }).press('Enter')
      await page.getByRole('button', { name: 'Add partitions…' }).press('Enter')
      await page.getByRole('button', { name: 'Cancel' }).press('Enter')
      await expect.poll(() => page.evaluate('document.activeElement.textContent')).toBe('More')
    }
  })
})

describe('without node 3', { timeout }, () => {
  const clicks = () => admin.request('topic?topic=shop.clicks')
  beforeAll(async () => {
    await cluster.kill(3)
    await until('the offline partition', async () =>
      (await clicks()).state.text.includes('offline'),
    )
  }, timeout)

  test('the size of its replicas is unknown', async () => {
    await expect
      .poll(async () => (await clicks()).nodes.map(node => node.sizeBytes), { timeout: 10_000 })
      .toEqual([expect.any(Number), null])
  })

  test('the size of a topic to delete is not said to cover all replicas', async () => {
    const { sentences } = await admin.preview('delete-topic', { topic: 'shop.orders' })
    expect(sentences[0]).toContain('on the nodes that respond')
  })

  test('the lists of producers and transactions name the partitions that they omit', async () => {
    await expect
      .poll(() => textOf('#/topics/shop.clicks/producers'))
      .toMatch('no leader for shop.clicks-0')
    await expect
      .poll(() => textOf('#/clients/transactions'))
      .toMatch('no leader for shop.clicks-0 and shop.views-0')
  })

  test('the previews of a record and of an abort warn of an offline partition', async () => {
    const produce = (partition: number) =>
      team.preview('produce', { topic: 'shop.clicks', partition, value: { text: 'c' } })
    expect((await produce(0)).warnings).toEqual([
      expect.stringMatching('Partition 0 has no leader'),
    ])
    expect((await produce(1)).warnings).toEqual([])
    const abortWarnings = async (id: string) =>
      (await team.preview('abort-transaction', { id })).warnings
    await expect
      .poll(() => abortWarnings('shop.counter'), { timeout: 30_000 })
      .toContainEqual(expect.stringMatching('There is no leader for shop.views-0'))
    await expect.poll(() => abortWarnings('shop.tx'), { timeout: 30_000 }).toHaveLength(1)
  })

  test('its charts end with a gap', async () => {
    await viewer.open('#/nodes/3')
    const chart = viewer.page.getByRole('img', { name: /^Records in/ })
    await expect
      .poll(() => chart.getAttribute('aria-label'), { timeout: 30_000 })
      .toMatch('current unknown')
  })

  test('the timeline does not show it as healthy to a user who cannot see its events', async () => {
    const nodeLanes = async api =>
      (await api.request('why')).lanes.filter(({ key }) => key.startsWith('node-'))
    expect(await nodeLanes(team)).toEqual([])
    expect(await nodeLanes(admin)).toHaveLength(3)
  })

  test('a reset names the offline partition and the node', async () => {
    expect(
      (await team.preview('reset-group', { group: 'shop.mixed', to: 'latest' })).error,
    ).toMatch(
      /^Nothing was changed\. Node 3 is not responding\. .*no leader is available for shop.clicks-0/,
    )
  })

  test('a dead preferred leader is not in sync, and an offline partition is not copied', async () => {
    const partitions = [{ partitionIndex: 0, replicas: [1] }]
    await client.request(apis.alterPartitionReassignments, {
      timeoutMs: 10_000,
      topics: [{ name: 'shop.clicks', partitions }],
    })
    await expect.poll(() => textOf('#/moves')).toMatch('Waiting for a leader')
    const text = await viewer.page.locator('main').innerText()
    expect(text).not.toMatch(/node 3, in sync|0 B of 0 B/)
  })

  test('the empty new replica of an offline partition does not give its high watermark', async () => {
    await expect
      .poll(() => textOf('#/topics/shop.clicks/replicas'))
      .toMatch('High watermark unknown')
  })
})

describe('without nodes 2 and 3', { timeout }, () => {
  const cartWrites = async () => (await team.request('why?topic=shop.carts')).writes.points

  beforeAll(async () => {
    await until('a chart of the writes', async () => {
      await cluster.produce('shop.carts', { value: 'a' })
      return (await cartWrites()).some(rate => rate > 0)
    })
    await cluster.kill(2)
    await until('the loss of the quorum', async () => {
      const { quorum, rows } = await admin.request('nodes')
      return quorum.leaderId === null && rows[1].state.health !== 'up'
    })
  }, timeout)

  test('no link to a dead node is OK', async () => {
    await expect.poll(() => textOf('#/nodes')).toMatch('Inter-node links')
    const links = viewer.page.getByLabel('Inter-node links', { exact: true }).last()
    expect(await links.innerText()).not.toMatch(/OK|not in use/)
  })

  test('the rates of a topic whose leader does not respond are not zero', async () => {
    const { rates } = await team.request('topic?topic=shop.carts')
    expect(rates).toEqual({ records: null, bytesIn: null, bytesOut: null })
  })

  test('the total rate of such a topic and of idle ones is not zero', async () => {
    const recordRates = async () => {
      const { rows, rates } = await team.request('topics')
      const orders = rows.find(row => row.name === 'shop.orders')
      const { writes } = await team.request('why')
      return [orders.rates.records, rates.records, writes.perSecond]
    }
    await expect.poll(recordRates, { timeout: 30_000 }).toEqual([0, null, null])
  })

  test('the chart of its writes ends in a gap, and keeps the earlier ones', async () => {
    await expect.poll(async () => (await cartWrites()).at(-1), { timeout: 30_000 }).toBeNull()
    expect((await cartWrites()).some(rate => rate > 0)).toBe(true)
  })

  test('the transactional IDs of a dead coordinator are not counted as none', async () => {
    await expect
      .poll(() => textOf('#/clients/transactions?search=absent'))
      .toMatch(/At least \d+ transactional ID/)
  })

  test('a failure to load the schemas names the cause', async () => {
    expect((await admin.request('schemas')).error).toMatch(
      /^Schemas cannot be loaded\. Nodes 2 and 3 are not responding\. The quorum has no leader\./,
    )
  })

  test('a failed change names the cause, and says whether it may still be applied', async () => {
    const [preview, run] = await Promise.all([
      admin.preview('create-topic', { topic: 'shop.new' }),
      team.run('delete-topic', { topic: 'shop.views' }, 'shop.views'),
    ])
    expect(preview.error).toMatch(
      /^Nothing was changed\. Nodes 2 and 3 are not responding\. The quorum has no leader/,
    )
    expect(run).toMatchObject({
      status: 503,
      error: expect.stringMatching(/^The outcome is unknown.* Nodes 2 and 3 are not responding\./),
    })
  })
})
