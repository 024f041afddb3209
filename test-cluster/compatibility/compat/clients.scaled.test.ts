import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { readBatchHeader } from '@trimaran/protocol'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, Running, seconds, until } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { allSteps, withTable, type ClientReport } from './clients/table.ts'
import { anyToolchain, buildPrograms, type Program } from './clients/toolchains.ts'

/** Enough time to rebuild all programs and run them concurrently on two cores. */
const timeout = 900_000
const stepsTimeoutMs = 400_000
/** The clients write before a broker is killed, and continue after it restarts. */
const beforeKillMs = 1500
const deadMs = 2500
const page = join(import.meta.dirname, '../../../docs/reference/compatibility.md')

interface Line {
  readonly client?: string
  readonly version?: string
  readonly step?: string
  readonly error?: string
  readonly ready?: boolean
}

class RunningClient {
  readonly id: string
  readonly #running: Running

  constructor({ id, command, args }: Program, servers: string) {
    this.id = id
    this.#running = new Running(command, [...args, servers, id])
  }

  get #lines(): readonly Line[] {
    return this.#running.stdout
      .split('\n')
      .filter(line => line.startsWith('{') && line.endsWith('}'))
      .map(line => JSON.parse(line) as Line)
  }

  /** True if the client has done the steps that need a healthy cluster, or has ended. */
  get isReady(): boolean {
    return this.#lines.some(line => line.ready) || this.#running.child.exitCode !== null
  }

  async goOn(): Promise<void> {
    await this.#running.write('go on\n')
  }

  async report(): Promise<ClientReport> {
    const { code, stderr } = await this.#running.outcome(stepsTimeoutMs)
    const lines = this.#lines
    const { client = this.id, version = '' } = lines.find(line => line.client !== undefined) ?? {}
    const said = lines.flatMap(({ step, error }) =>
      step === undefined ? [] : [[step, error ?? null] as const],
    )
    const died = `it ended with ${code}: ${stderr.slice(-500)}`
    const steps = new Map<string, string | null>(allSteps.map(step => [step, died]))
    for (const [step, error] of said) steps.set(step, error)
    return { client, version, steps }
  }
}

/** Returns the codecs actually stored in the segment file. */
function storedCodecs(cluster: CliCluster, topic: string): ReadonlySet<string> {
  const [nodeId = 0] = cluster.nodeIds
  const file = join(cluster.dataDirectory(nodeId), `${topic}-0`, '00000000000000000000.log')
  const bytes = readFileSync(file)
  const codecs = new Set<string>()
  for (let at = 0; at < bytes.length;) {
    const { compression, sizeBytes } = readBatchHeader(bytes, at)
    codecs.add(compression)
    at += sizeBytes
  }
  return codecs
}

describe.skipIf(!anyToolchain)('clients of other languages', { timeout }, () => {
  let cluster: CliCluster
  let directory: string
  let isWhole = false
  const reports = new Map<string, ClientReport>()

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-clients-'))
    const startedMs = performance.now()
    const built = await buildPrograms(directory, 'steps')
    const { programs } = built
    isWhole = built.isWhole
    measured(`${programs.length} programs were built in ${seconds(performance.now() - startedMs)}`)
    const settings = { 'group.initial.rebalance.delay.ms': '0' }
    cluster = await CliCluster.up({ port: await allocatePorts(), settings })
    const clients = programs.map(program => new RunningClient(program, cluster.bootstrapServers))
    await until('clients are ready', () => clients.every(client => client.isReady), stepsTimeoutMs)
    await cluster.whenHealed()
    await Promise.all(clients.map(client => client.goOn()))
    await sleep(beforeKillMs)
    // Each node leads one of the three partitions of each topic.
    await cluster.one('kill', 2)
    await sleep(deadMs)
    await cluster.one('restart', 2)
    for (const client of clients) reports.set(client.id, await client.report())
  }, timeout)

  afterAll(async () => {
    rmSync(directory, { recursive: true, force: true })
    await cluster?.down()
  })

  test('do all that an application does, and lose nothing when a leader dies', () => {
    const failures = [...reports].flatMap(([id, { steps }]) =>
      [...steps]
        .filter(([, error]) => error !== null)
        .map(([step, error]) => `${id}, ${step}: ${error}`),
    )
    expect(failures).toEqual([])
  })

  test('compress with every codec', () => {
    const stored = [...reports.keys()].map(id => [id, ...storedCodecs(cluster, `${id}-codecs`)])
    const all = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
    expect(stored).toEqual([...reports.keys()].map(id => [id, ...all]))
  })

  test('have their rows in docs/reference/compatibility.md', () => {
    const written = readFileSync(page, 'utf8')
    const rows = withTable(written, [...reports.values()]).split('\n')
    expect(rows.filter(row => !written.includes(row))).toEqual([])
  })

  // CI runs only some of the clients.
  if (isCiTier) return

  test('are all that this page lists', async ({ skip }) => {
    skip(!isWhole, 'not every client could be built')
    // `npm run compat -- -u` updates the page.
    await expect(withTable(readFileSync(page, 'utf8'), [...reports.values()])).toMatchFileSnapshot(
      page,
    )
  })
})
