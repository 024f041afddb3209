/** Runs the scenarios on a cluster, and compares the responses of two clusters. */
import { isDeepStrictEqual } from 'node:util'
import { apis, errorInfo } from '@trimaran/protocol'
import { ClusterClient } from 'trimaran/client'
import { expect, onTestFinished } from 'vitest'
import { until } from '../../../support/run.ts'
import { acceptedDifferences } from './accepted.ts'
import { membership } from './membership.ts'
import { otherApis } from './other-apis.ts'
import { Session, type Step } from './session.ts'
import { topologies } from './topologies.ts'

const versions = [0, 1]
const scenarios = Object.entries({ ...membership, ...topologies, ...otherApis })

/** Without delays, each response depends only on the requests before it. */
export const settings = {
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.assignor.offload.enable': 'false',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.min.session.timeout.ms': '100',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
}

async function connect(bootstrapServers: string): Promise<ClusterClient> {
  const client = new ClusterClient({ bootstrapServers, clientId: 'wire', retryTimeoutMs: 60_000 })
  onTestFinished(() => client.close())
  await until('the coordinator has loaded', async () => {
    const coordinator = await client.coordinator('probe')
    const { groups } = await coordinator.request(apis.describeGroups, { groups: ['probe'] })
    return !errorInfo(groups[0].errorCode).name.includes('COORDINATOR')
  })
  return client
}

/** Returns the steps of every scenario, whose labels begin with its name and version. */
export async function runScenarios(bootstrapServers: string): Promise<Map<string, Step>> {
  const client = await connect(bootstrapServers)
  const steps = new Map<string, Step>()
  for (const [name, scenario] of scenarios) {
    for (const version of versions) {
      const session = new Session(client, `${name.replaceAll(' ', '-')}-v${version}`, version)
      await scenario(session).catch((error: Error) =>
        expect.soft(error, `${name}@v${version} on ${bootstrapServers}`).toBeUndefined(),
      )
      for (const step of session.steps) {
        const label = `${name}@v${version} » ${step.label}`
        expect(steps.has(label), `${label} is unique`).toBe(false)
        steps.set(label, step)
      }
    }
  }
  return steps
}

/** Returns `PATH = VALUE` for each value of `actual` that differs. */
function differences(expected: unknown, actual: unknown, path = ''): string[] {
  if (isDeepStrictEqual(expected, actual)) return []
  if (!(expected instanceof Object && actual instanceof Object))
    return [`${path} = ${JSON.stringify(actual)} (Kafka: ${JSON.stringify(expected)})`]
  return Object.keys({ ...expected, ...actual }).flatMap(key =>
    differences(expected[key], actual[key], `${path}.${key}`),
  )
}

/** Returns a report for each step that differs, and the accepted differences that did not occur. */
export function compare(expected: ReadonlyMap<string, Step>, actual: ReadonlyMap<string, Step>) {
  const unused = new Set(acceptedDifferences)
  const isAccepted = (difference: string): boolean => {
    const pattern = acceptedDifferences.find(each => each.test(difference))
    unused.delete(pattern)
    return pattern !== undefined
  }
  const reports = [...expected].flatMap(([label, step]) => {
    const own = actual.get(label)
    const found = differences(step.normalized, own?.normalized)
      .map(difference => `${label} ${difference}`)
      .filter(difference => !isAccepted(difference))
    if (found.length === 0) return []
    const exchange = { request: step.request, Kafka: step.response, Trimaran: own?.response }
    const lines = Object.entries(exchange).map(([key, body]) => `${key}: ${JSON.stringify(body)}`)
    return [[...found, ...lines].join('\n')]
  })
  return { reports, unused: [...unused] }
}
