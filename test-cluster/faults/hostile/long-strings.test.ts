import { once } from 'node:events'
import { connect } from 'node:net'
import { runToCompletion } from '@trimaran/common'
import { apis, encodeRequest, errorCodes, inVersions } from '@trimaran/protocol'
import { clientOf, start } from '@trimaran/test-support/testkit/clusters'
import { expect, test } from 'vitest'
import { versionsOf } from './support/mutations.ts'

/** Returns a value in which every string is `text`, and every array has one element. */
function valueOf({ wire, facts }, version, text, code) {
  if (wire === 'string') return text
  if (wire === 'int8') return code
  if (typeof wire === 'string') return facts.fallback
  if ('array' in wire) return [valueOf(wire.array, version, text, code)]
  const fields = Object.entries(wire.struct).filter(([, field]) =>
    inVersions(field.facts.since ?? '0+', version),
  )
  return Object.fromEntries(
    fields.map(([name, field]) => [name, valueOf(field, version, text, code)]),
  )
}

/** Returns the newest version with 16-bit string lengths, and the newest of all. */
function testedVersions(api) {
  const versions = versionsOf(api)
  const newestShort = versions.findLast(version => !inVersions(api.flexible, version))
  return versions.filter(version => version === newestShort || version === versions.at(-1))
}

/** The codes include the resource types of a topic, a broker and a group. */
function framesWith(text) {
  const header = { correlationId: 1, clientId: 'test' }
  return Object.values(apis)
    .filter(({ key }) => key !== apis.unregisterBroker.key)
    .flatMap(api =>
      testedVersions(api).flatMap(version =>
        [2, 3, 4, 32]
          .map(code => valueOf({ wire: { struct: api.request } }, version, text, code))
          .filter(
            (body, index, all) => index === 0 || JSON.stringify(body) !== JSON.stringify(all[0]),
          )
          .map(body => Buffer.concat(encodeRequest(api, version, header, body))),
      ),
    )
}

/** Resolves when the node has responded or closed the connection. */
async function send(port, frame) {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  await once(socket, 'connect')
  await new Promise(resolve => socket.once('data', resolve).once('close', resolve).end(frame))
  socket.destroy()
}

// Responses echo names, and quote them in messages. Older versions limit a string to 32,767 bytes,
// and each invalid byte is decoded as a replacement character of three bytes.
test.for([
  ['of the maximum length', 32_767, 0x78],
  ['of invalid UTF-8', 11_000, 0xff],
])(
  'strings %s cause no internal error in any API',
  { timeout: 60_000 },
  async ([, length, byte]) => {
    const cluster = await start({ nodes: 1 })
    const port = Number(cluster.bootstrapServers.split(':')[1])
    const text = 'x'.repeat(length)
    for (const frame of framesWith(text)) {
      for (let at = frame.indexOf(text); at !== -1; at = frame.indexOf(text, at + length))
        frame.fill(byte, at, at + length)
      await send(port, frame)
    }
    expect(
      runToCompletion(cluster.node(1).journal.eventsInSteps())
        .filter(({ kind }) => kind === 'node.internalError')
        .map(({ facts }) => facts),
    ).toEqual([])
  },
)

const oversized = 'x'.repeat(40_000)
const brokerResource = { resourceType: 4, resourceName: '1' }

async function setConfig(cluster, resource, name, value) {
  const { responses } = await clientOf(cluster, 1).request(apis.incrementalAlterConfigs, 1, {
    resources: [{ ...resource, configs: [{ name, configOperation: 0, value }] }],
  })
  return responses[0]
}

test('a config that an old version cannot encode fails only its own resource', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders' })
  const topic = { resourceType: 2, resourceName: 'orders' }
  const errorsOf = async (version, configurationKeys = null) => {
    const { results } = await clientOf(cluster, 1).request(apis.describeConfigs, version, {
      resources: [topic, brokerResource].map(resource => ({ ...resource, configurationKeys })),
      includeSynonyms: true,
    })
    return results.map(({ errorCode }) => errorCode)
  }
  const { NONE, UNSUPPORTED_VERSION } = errorCodes
  const replicas = Array.from({ length: 7000 }, (_, partition) => `${partition}:1`).join()
  await setConfig(cluster, topic, 'leader.replication.throttled.replicas', replicas)
  await expect.poll(() => errorsOf(1)).toEqual([UNSUPPORTED_VERSION, NONE])
  await setConfig(cluster, brokerResource, oversized, 'a')
  await expect.poll(() => errorsOf(3)).toEqual([UNSUPPORTED_VERSION, UNSUPPORTED_VERSION])
  expect(await errorsOf(3, ['compression.type'])).toEqual([NONE, NONE])
  expect(await errorsOf(4)).toEqual([NONE, NONE])
})

test('an advertised host that an old Metadata version cannot encode is rejected', async () => {
  const cluster = await start({ nodes: 1 })
  const listeners = `PLAINTEXT://${oversized}:9092`
  expect(await setConfig(cluster, brokerResource, 'advertised.listeners', listeners)).toMatchObject(
    {
      errorCode: errorCodes.INVALID_REQUEST,
      errorMessage: expect.stringContaining('exceeds 255 characters'),
    },
  )
})
