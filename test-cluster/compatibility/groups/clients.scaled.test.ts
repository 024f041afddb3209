import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { buildPrograms, type Program } from '../compat/clients/toolchains.ts'
import { Running } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { type Client, migrate, quickHeartbeats, throughKills } from './trial.ts'

const buildTimeoutMs = 900_000
const platformatic = {
  id: 'platformatic',
  command: process.execPath,
  args: [join(import.meta.dirname, 'platformatic-member.ts')],
}

const groups = [
  ['franz-go', 'consumer'],
  ['franz-go', 'share'],
  ...(isCiTier
    ? []
    : [
        ['confluent', 'consumer'],
        ['confluent', 'share'],
        ['platformatic', 'consumer'],
      ]),
]
const migrations = isCiTier
  ? [['franz-go', 'franz-go']]
  : [
      ['confluent', 'franz-go'],
      ['franz-go', 'confluent'],
    ]

let directory: string
let programs: readonly Program[]
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-groups-'))
  programs = [platformatic, ...(await buildPrograms(directory, 'groups')).programs]
}, buildTimeoutMs)
afterAll(() => rmSync(directory, { recursive: true, force: true }))

function clientOf(name: string, skip: (why: string) => never): Client {
  const { command, args } =
    programs.find(({ id }) => id === name) ?? skip('the client cannot be built here')
  return (...more) => new Running(command, [...args, ...more])
}

// The members mostly wait, so the groups run concurrently, each on its own cluster.
describe.concurrent('while the coordinator is killed', { timeout: 240_000 }, () => {
  test.for(groups)('%s reads everything in a %s group', async ([name, protocol], { skip }) => {
    const client = clientOf(name, skip)
    await using cluster = await startCluster({ config: quickHeartbeats })
    expect(await throughKills(cluster, client, protocol)).toEqual([])
  })

  test.for(migrations)(
    'classic members of %s give way to new ones of %s, and return',
    async (names, { skip }) => {
      const [classic, modern] = names.map(name => clientOf(name, skip))
      await using cluster = await startCluster({ config: quickHeartbeats })
      expect(await migrate(cluster, classic, modern)).toEqual([])
    },
  )
})
