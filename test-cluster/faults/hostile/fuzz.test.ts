import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { type Api, apis } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { minimalFrame, mutated, versionsOf } from './support/mutations.ts'
import { framed, RawClient } from './support/raw-client.ts'
import { responseTimeMs, Scene } from './support/scene.ts'

const seed = Number(process.env['TRIMARAN_FUZZ_SEED'] ?? 20_260)
const durationMs = Number(process.env['TRIMARAN_FUZZ_MS'] ?? 12_000)
/**
 * Connections that are open at a time. Each sends a few frames and ends when the node has closed
 * it.
 */
const connectionCount = 8
const framesPerConnection = 20
/**
 * The maximum latency for other clients. 60–100 ms is typical on two cores shared with three nodes,
 * while a handler that blocks the event loop takes seconds.
 */
const timeoutMs = 250
/** Connections that the scene itself may have open at any moment. */
const bystanders = 2

let scene: Scene
beforeAll(async () => {
  scene = await Scene.open({ port: await allocatePorts() })
  await scene.createTopic('fuzzed')
})
afterAll(() => scene.close())

/** UnregisterBroker is left out, because it may remove a broker that is alive. */
const fuzzedApis = Object.values(apis).filter(({ key }) => key !== apis.unregisterBroker.key)
const corpus: readonly Buffer[] = fuzzedApis.flatMap(api =>
  versionsOf(api as Api).flatMap(version =>
    ([0, 1] as const).map(elements => minimalFrame(api as Api, version, elements)),
  ),
)

test(`mutated requests of every api and version, and plain noise, cost nothing but their connection (seed ${seed})`, async () => {
  const prng = new Prng(seed)
  const socketsBefore = scene.cluster.nodes.map(node => node.socketCount(['client']))
  const deadlineMs = performance.now() + durationMs
  const counts = { connections: 0, frames: 0 }
  let slowestMs = 0
  const watching = (async () => {
    while (performance.now() < deadlineMs) {
      for (const { ports } of scene.cluster.nodes) {
        slowestMs = Math.max(slowestMs, await responseTimeMs(ports.client))
      }
      await sleep(50)
    }
  })()
  const attacker = async (own: Prng): Promise<void> => {
    while (performance.now() < deadlineMs) {
      counts.connections++
      counts.frames += await attack(own)
    }
  }
  await Promise.all(Array.from({ length: connectionCount }, (_, at) => attacker(prng.fork(at))))
  await watching
  process.stdout.write(
    `${counts.frames} frames on ${counts.connections} connections; others waited ${slowestMs | 0} ms; ${scene.cluster.nodes.map(node => node.rssBytes() >> 20).join(', ')} MiB\n`,
  )
  await scene.expectHealthy()
  expect(slowestMs).toBeLessThan(timeoutMs)
  for (const [at, node] of scene.cluster.nodes.entries()) {
    expect(node.rssBytes() / 2 ** 20).toBeLessThan(500)
    await node.untilSocketsAreClosed(['client'], (socketsBefore[at] as number) + bystanders)
    expect(node.logged('request failed'), 'no handler may fail').toEqual([])
  }
}, 60_000)

async function attack(prng: Prng): Promise<number> {
  const { ports } = prng.pick(scene.cluster.nodes)
  const client = await RawClient.connect(ports.client)
  let sent = 0
  while (sent < framesPerConnection && !client.isClosed) {
    client.send(anyBytes(prng))
    sent++
    await new Promise(resolve => setImmediate(resolve))
  }
  if (prng.chance(1, 2)) client.socket.resetAndDestroy()
  else {
    // After the half-close the node still sends responses. Some are long polls, so the client does
    // not wait for all.
    client.socket.end()
    setTimeout(() => client.destroy(), prng.between(1, 100))
  }
  await client.closed
  return sent
}

function anyBytes(prng: Prng): Buffer {
  const frame = prng.pick(corpus)
  switch (prng.between(0, 9)) {
    case 0:
      return Buffer.from(prng.bytes(prng.between(1, 200)))
    case 1:
      return framed(prng.bytes(prng.between(1, 200)))
    case 2:
      return framed(frame)
    default:
      return framed(mutated(frame, prng))
  }
}
