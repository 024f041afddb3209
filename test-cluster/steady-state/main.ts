/** The command line of the steady-state test. See README.md in this directory. */
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { S3Access } from '../support/s3-server.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { directoryBucket, s3Bucket } from './bucket.ts'
import { analyzeTrends, formatTrend, type Sample } from './flatness.ts'
import { runSteadyState } from './steady-state.ts'

const { values } = parseArgs({
  options: {
    out: { type: 'string' },
    minutes: { type: 'string', default: '120' },
    'round-ms': { type: 'string', default: '12000' },
    port: { type: 'string' },
    s3: { type: 'string' },
    trend: { type: 'boolean', default: false },
  },
})

function positive(name: 'minutes' | 'round-ms' | 'port'): number {
  const value = Number(values[name])
  if (value > 0) return value
  throw new Error(`--${name} must be a positive number, not ${values[name]}`)
}

if (values.out === undefined) throw new Error('--out DIRECTORY is required')
const directory = resolve(values.out)

if (values.trend) {
  const lines = readFileSync(join(directory, 'samples.jsonl'), 'utf8').split('\n').slice(0, -1)
  const trends = analyzeTrends(lines.map(line => JSON.parse(line) as Sample))
  process.stdout.write(`${trends.map(formatTrend).join('\n')}\n`)
} else {
  // The exit handlers kill the nodes.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
  const failures = await runSteadyState({
    directory,
    port: values.port === undefined ? await allocatePorts() : positive('port'),
    durationMs: positive('minutes') * 60_000,
    roundIntervalMs: positive('round-ms'),
    bucket:
      values.s3 === undefined
        ? directoryBucket(join(directory, 'bucket'))
        : s3Bucket(JSON.parse(readFileSync(values.s3, 'utf8')) as S3Access),
  })
  process.stdout.write(readFileSync(join(directory, 'verdict.txt')))
  process.exitCode = failures.length === 0 ? 0 : 1
}
