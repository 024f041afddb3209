/** Apache's own integration tests of Kafka Streams, with each group protocol. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasApacheKafka } from '../../support/apache.ts'
import { hasJava } from '../../support/java.ts'
import { hasKcat } from '../../support/kcat.ts'
import { measured } from '../../support/run.ts'
import { expectedFailures, variantCounts } from './integration/classes.ts'
import {
  buildRunner,
  classTimeoutMs,
  runClass,
  type Selection,
  testsVersion,
} from './integration/runner.ts'

/** This leaves time to stop the cluster of a class that has timed out. */
const timeout = classTimeoutMs + 60_000
const canRunKafka = hasApacheKafka && hasKcat
const logLinesMax = 30

const classRuns = (['streams', 'classic'] as const).flatMap(protocol =>
  Object.entries(variantCounts)
    .filter(([, counts]) => counts[protocol] > 0)
    .map(([className, counts]) => ({ className, protocol, count: counts[protocol] })),
)

const warningsIn = (logFile: string): string[] =>
  readFileSync(logFile, 'utf8')
    .split('\n')
    .filter(line => /^\[[^\]]+\] (WARN|ERROR) /.test(line))
    .slice(-logLinesMax)

describe.skipIf(!hasJava())(`the tests of Kafka Streams ${testsVersion}`, { timeout }, () => {
  let directory: string
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-streams-tests-'))
    await buildRunner(directory)
  }, timeout)
  afterAll(() => rmSync(directory, { recursive: true, force: true }))

  /** Returns nothing if `count` variants ran, and exactly the expected ones failed. */
  async function problemsOf(selection: Selection, count: number): Promise<string[]> {
    const { system, className, protocol, methods } = selection
    const { results, logFile } = await runClass(directory, selection)
    const failures = results.filter(({ status }) => status !== 'SUCCESSFUL')
    const passed = results.length - failures.length
    measured(`${className}, ${protocol}, on ${system}: ${passed} of ${results.length} passed`)
    const problems = results.length === count ? [] : [`${results.length} of ${count} variants ran`]
    for (const { method, error, ...scope } of expectedFailures) {
      if (scope.className !== className || scope.protocol !== protocol) continue
      if (methods?.includes(method) === false) continue
      const at = failures.findIndex(each => each.method === method && error.test(each.detail))
      if (at < 0) problems.push(`${method} did not fail with ${error}`)
      else failures.splice(at, 1)
    }
    for (const { method, variant, status, detail } of failures)
      problems.push(`${method} ${variant} ${status}: ${detail}`)
    return problems.length === 0 ? [] : [...problems, ...warningsIn(logFile)]
  }

  test.for(classRuns)('$className with the $protocol protocol', async ({ count, ...selection }) => {
    expect(await problemsOf({ system: 'Trimaran', ...selection }, count)).toEqual([])
  })

  test.runIf(canRunKafka)('the runner also works with Kafka', async () => {
    const className = 'InternalTopicIntegrationTest'
    const selection = { system: 'Kafka', className, protocol: 'streams' } as const
    expect(await problemsOf(selection, variantCounts[className].streams)).toEqual([])
  })

  test.runIf(canRunKafka).for(expectedFailures)(
    '$method with the $protocol protocol fails in the same way on Kafka',
    async ({ className, protocol, method }) => {
      const selection = { system: 'Kafka', className, protocol, methods: [method] } as const
      expect(await problemsOf(selection, 1)).toEqual([])
    },
  )
})
