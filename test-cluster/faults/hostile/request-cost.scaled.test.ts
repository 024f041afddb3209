/**
 * Grows each list of every API's request, and checks that the node's CPU time and the response grow
 * only in proportion. The requests come from the handler table and the schemas, so a new API is
 * covered automatically. Counted calls would miss work inside V8, such as hash collisions.
 */
import { keyLengthMax } from '@trimaran/common'
import { requestElementsMax } from '@trimaran/protocol'
import { beforeEach, expect, test, vi } from 'vitest'
import { handlers } from '../../../packages/broker/src/api/table.ts'
import { ImageWaiters } from '../../../packages/broker/src/metadata/image-waiters.ts'
import { isCiTier } from '../../support/tier.ts'
import { MeasuredNode, users } from './support/measured-node.ts'
import { requestBytes } from './support/raw-client.ts'
import { buildRequest, distinctVersions, listsOf } from './support/sized-requests.ts'

/** Several handlers reject 10,000 items or more outright, so the smaller size always runs. */
const sizes = isCiTier ? [requestElementsMax / 16] : [requestElementsMax / 16, requestElementsMax]

/** V8 does not hash the content of a string of this length. */
const unhashedLength = 17_000
/** Fewer collisions are lost in the noise. This many are sent only if the node accepts fewer. */
const collidingCount = 1000

/** `divisor` reduces the element count, to stay within the limits on size and long names. */
const shapes = [
  { name: 'duplicate items', isRepeated: true, divisor: 1 },
  { name: 'distinct items', divisor: 1 },
  { name: 'long names', itemLength: keyLengthMax - 100, divisor: 72 },
  { name: 'oversized names', itemLength: unhashedLength, divisor: 64, mayClose: true },
  { name: 'a long parent name', parentLength: keyLengthMax - 100, divisor: 64, mayClose: true },
  { name: 'an oversized parent name', parentLength: unhashedLength, divisor: 32, mayClose: true },
]

/** Linear cost gives 10, or somewhat more with garbage collection, and quadratic cost gives 100. */
const ratioMax = 30
/** Covers the resolution of the CPU clock and the node's background work. */
const noiseMs = 50
/** A garbage collection or a compilation can distort one measurement, but not all of these. */
const attempts = 5

/** CreateTopics returns the configs of up to 10,000 topics. */
const fixedBytesMax = ({ name }): number => (name === 'CreateTopics' ? 15_000_000 : 100_000)

/** An item's response may have an error message, and quote its name. */
const responseBytesMax = (api, request: Buffer, elementCount: number): number =>
  fixedBytesMax(api) + 3 * request.length + 300 * elementCount

const encode = (plan, elementCount: number): Buffer =>
  requestBytes(plan.api, plan.version, buildRequest(plan, elementCount))

/** The CPU clock may advance in ticks of several milliseconds, so one request can measure 0. */
async function meanCpuMs(node, user, plan, elementCount, sampleCount): Promise<number> {
  let totalMs = 0
  for (let sample = 0; sample < sampleCount; sample++)
    totalMs += (await node.measure(user, plan.api, encode(plan, elementCount))).cpuMs
  return totalMs / sampleCount
}

async function findProblem(node, user, plan, elementCount, request): Promise<string | null> {
  const { response, cpuMs } = await node.measure(user, plan.api, request)
  if (response === null && !plan.shape.mayClose) return 'the connection was closed'
  if (response?.length > responseBytesMax(plan.api, request, elementCount))
    return `a request of ${request.length} bytes got a response of ${response.length}`
  const mayCollide = (plan.shape.itemLength ?? plan.shape.parentLength) === unhashedLength
  if (mayCollide && response !== null && elementCount < collidingCount)
    return findProblem(node, user, plan, collidingCount, encode(plan, collidingCount))
  let fullMs = cpuMs
  for (let attempt = 1; fullMs > noiseMs; attempt++) {
    const tenthMs = await meanCpuMs(node, user, plan, elementCount / 10, attempt === 1 ? 1 : 10)
    if (fullMs <= ratioMax * tenthMs + noiseMs) break
    if (attempt === attempts)
      return `${elementCount} elements took ${fullMs} ms of CPU time, and a tenth ${tenthMs} ms`
    fullMs = Math.min(
      fullMs,
      (await node.measure(user, plan.api, encode(plan, elementCount))).cpuMs,
    )
  }
  return null
}

const cases = handlers
  .map(({ api, versions }) => ({
    api,
    name: api.name,
    plans: shapes.flatMap(shape =>
      distinctVersions(api, versions).flatMap(version =>
        listsOf(api.request, version).map(lists => ({ api, version, lists, shape })),
      ),
    ),
  }))
  .filter(({ plans }) => plans.length > 0)

// A request for an unknown topic may wait a second for newer metadata, which costs no CPU time.
const { waitUntil } = ImageWaiters.prototype
beforeEach(() => {
  const spy = vi.spyOn(ImageWaiters.prototype, 'waitUntil')
  spy.mockImplementation(function (condition, waitMs = 20) {
    return waitUntil.call(this, condition, waitMs)
  })
  return () => spy.mockRestore()
})

test.for(cases)('the cost of $name is linear', { timeout: 900_000 }, async ({ api, plans }) => {
  const node = await MeasuredNode.start()
  const problems = []
  for (const plan of plans.map(each => ({ ...each, values: node.valuesFor(api, each.lists) }))) {
    const { version, lists, shape } = plan
    // Skip a shape that finds no string to lengthen.
    if (encode(plan, 10).length < (shape.itemLength ?? shape.parentLength ?? 0)) continue
    for (const count of sizes.map(size => size / shape.divisor)) {
      const request = encode(plan, count)
      for (const user of users) {
        const problem = await findProblem(node, user, plan, count, request)
        const where = `v${version} ${lists.join()}, ${shape.name}, as ${user}`
        if (problem !== null) problems.push(`${where}: ${problem}`)
      }
    }
  }
  expect(problems).toEqual([])
})
