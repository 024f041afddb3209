import { setTimeout as sleep } from 'node:timers/promises'
import { createAcls } from '@trimaran/admin/acls'
import { Prng } from '@trimaran/common'
import type { Permission } from '@trimaran/console/permissions'
import { routes } from '@trimaran/console/routes'
import { serveConsole } from '@trimaran/console/serve'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  Authorizer,
  clusterResourceName,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
} from '@trimaran/protocol'
import { afterAll, expect, test } from 'vitest'
import { apiOf } from '@trimaran/test-support/console/console-api'
import {
  allMarks,
  common,
  markedWorld,
  marksForKafkaClient,
  marksIn,
  shops,
  captureClusterState,
} from './marked-world.ts'
import { actionSamples, generateInputs } from './route-samples.ts'

type Api = ReturnType<typeof apiOf>

const namesByType = [
  [resourceTypes.topic, [...shops.map(each => each.topic), common.movingTopic]],
  [resourceTypes.group, shops.flatMap(each => [each.group, each.idleGroup])],
  [resourceTypes.transactionalId, shops.map(each => each.transactionalId)],
  [resourceTypes.cluster, [clusterResourceName]],
] as const

function generateAcls(seed: number): Acl[] {
  const random = new Prng(seed)
  const one = <T>(items: readonly T[]): T => items[random.between(0, 9999) % items.length]!
  return Array.from({ length: random.between(3, 16) }, () => {
    const [resourceType, names] = one([...namesByType, namesByType[0], namesByType[1]])
    const form =
      resourceType === resourceTypes.cluster ? 'name' : one(['name', 'name', 'prefix', '*'])
    const name = one(names)
    return {
      principal: `User:user${seed}`,
      host: '*',
      resourceType,
      resourceName:
        form === '*' ? '*' : form === 'name' ? name : name.slice(0, random.between(1, 8)),
      patternType: form === 'prefix' ? patternTypes.prefixed : patternTypes.literal,
      operation: one([
        ...operationsByResourceType[resourceType]!,
        aclOperations.describe,
        aclOperations.all,
      ]),
      permissionType: random.chance(1, 5) ? aclPermissions.deny : aclPermissions.allow,
    }
  })
}

/** Reads a response to its end, or a stream until it is briefly idle. */
async function readResponseText(response: Response): Promise<string> {
  if (response.headers.get('content-type') !== 'application/x-ndjson') return response.text()
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  let text = ''
  for (let chunks = 0; chunks < 8; chunks++) {
    const chunk = await Promise.race([reader.read(), ...(chunks === 0 ? [] : [sleep(200)])])
    if (chunk?.value === undefined) break
    text += chunk.value
  }
  await reader.cancel()
  return text
}

/** Requests every read-only route, and a preview of every action. */
async function visit(api: Api) {
  const responses = []
  for (const [path, route] of Object.entries(routes)) {
    const isAction = route.kind === 'action'
    const samples = isAction ? samplesOf(path) : []
    for (const input of isAction ? samples.map(([each]) => each) : generateInputs(path, route)) {
      const fields = input as Record<string, string>
      const whole = path.replaceAll(/:(\w+)/g, (_, name) => encodeURIComponent(fields[name]!))
      const body = isAction ? { input, preview: true } : path.startsWith('/') ? undefined : input
      const response = await api.send(whole, body)
      responses.push({
        path,
        input,
        status: response.status,
        text: await readResponseText(response),
      })
    }
  }
  return responses
}

function samplesOf(path: string) {
  const all = shops.flatMap(shop => actionSamples[path.replace('actions/', '')]?.(shop) ?? [])
  return [...new Map(all.map(each => [JSON.stringify(each), each])).values()]
}

/** Runs each action that Kafka would deny this user, and returns those that were not rejected. */
async function deniedButDone(
  api: Api,
  seed: number,
  acls: readonly Acl[],
  confirmations: ReadonlyMap<string, string>,
) {
  const authorizer = new Authorizer(acls, { superUsers: new Set(), allowsIfNoAclFound: false })
  const may = ([operation, type, resourceName = clusterResourceName]: Permission): boolean =>
    authorizer.decide({
      principal: `User:user${seed}`,
      host: '127.0.0.1',
      operation: aclOperations[operation],
      resourceType: resourceTypes[type],
      resourceName,
    }).isAllowed
  const done = []
  for (const path of Object.keys(routes)) {
    for (const [input, ...needs] of samplesOf(path)) {
      if (needs.every(need => ('oneOf' in need ? need.oneOf.some(may) : may(need)))) continue
      const confirm = confirmations.get(path + JSON.stringify(input))
      const response = await api.send(path, { input, confirm })
      const text = await response.text()
      if (response.status < 400 || response.status >= 500) done.push(`${path}: ${text}`)
    }
  }
  return done
}

/**
 * Seed 0 is a user without ACLs. Users alternate between the embedded consoles and a standalone
 * one.
 */
export async function testRandomAcls(seeds: readonly number[]): Promise<void> {
  const world = await markedWorld(['reader', ...seeds.map(seed => `user${seed}`)])
  const { cluster, admin } = world
  const apart = await serveConsole({ bootstrapServers: cluster.bootstrapServers, hasSasl: true })
  afterAll(async () => {
    await apart.close()
    await world[Symbol.asyncDispose]()
  })
  const logIn = async (url: string, user: string): Promise<Api> => {
    const { password } = cluster.credentials(user)
    return apiOf(url, (await apiOf(url, null).request('login', { user, password })).token)
  }
  const aclsBySeed = new Map(seeds.map(seed => [seed, seed === 0 ? [] : generateAcls(seed)]))
  await createAcls(admin, [...aclsBySeed.values()].flat())
  const confirmations = new Map<string, string>()
  const options = { timeout: 180_000 }

  // These requests also populate the state that the console shares between users.
  test('a super user gets a response from every route, and finds every mark', options, async () => {
    const responses = await visit(await logIn(cluster.consoleUrl, 'admin'))
    const responded = new Set(responses.filter(each => each.status === 200).map(each => each.path))
    const failed = Object.keys(routes)
      .filter(path => !responded.has(path))
      .map(
        path =>
          `${path}: ${responses.find(each => each.path === path)?.text ?? 'no line in route-samples.ts'}`,
      )
    expect(failed).toEqual([])
    const found = responses.flatMap(({ input, text }) =>
      marksIn(text).filter(mark => !marksIn(input).includes(mark)),
    )
    expect(allMarks.filter(mark => !found.includes(mark))).toEqual([])
    for (const { path, input, text } of responses.filter(each => each.path.startsWith('actions/')))
      confirmations.set(path + JSON.stringify(input), JSON.parse(text).confirm)
  })

  test(
    'an active transaction whose ID is hidden from a user is not reported as hanging',
    options,
    async () => {
      const [{ topic }] = shops
      await createAcls(admin, [
        {
          host: '*',
          principal: 'User:reader',
          resourceType: resourceTypes.topic,
          resourceName: topic,
          patternType: patternTypes.literal,
          operation: aclOperations.read,
          permissionType: aclPermissions.allow,
        },
      ])
      const api = await logIn(cluster.consoleUrl, 'reader')
      const hidden = { topic, transactionalId: null, hangs: false }
      await expect
        .poll(async () => (await api.request('transactions')).holds, { timeout: 20_000 })
        .toMatchObject([hidden, hidden])
    },
  )

  test.each(seeds)(
    'with the ACLs of seed %i, the API gives no more than a Kafka client gets',
    options,
    async seed => {
      const user = `user${seed}`
      const api = await logIn(seed % 4 === 3 ? apart.url : cluster.consoleUrl, user)
      const before = await captureClusterState(admin)
      const allowed = await marksForKafkaClient(await world.clientOf(user))
      const problems = (await visit(api)).flatMap(({ path, input, status, text }) => {
        const leaked = marksIn(text).filter(
          mark => !allowed.has(mark) && !marksIn(input).includes(mark),
        )
        const at = Math.max(0, text.indexOf(leaked[0] ?? '') - 150)
        const isWrong = leaked.length > 0 || status === 500
        return isWrong
          ? `${path} ${JSON.stringify(input)} gives ${leaked.join()}: ${text.slice(at, at + 300)}`
          : []
      })
      expect(problems).toEqual([])
      expect(await deniedButDone(api, seed, aclsBySeed.get(seed)!, confirmations)).toEqual([])
      expect(await captureClusterState(admin)).toEqual(before)
    },
  )
}
