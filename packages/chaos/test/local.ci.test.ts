import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { LinkNetwork } from '../src/network/link-network.ts'
import { LocalTarget } from '../src/targets/local-target.ts'
import { faults, isDestructive, revertActionOf, faultRoutes } from '../src/faults.ts'
import { writeNodeConfig } from '@trimaran/local-cluster/processes/node-config'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { ProcessCluster } from '@trimaran/local-cluster/processes/process-cluster'

const port = await allocatePorts()
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-local-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test('disk faults need test.faults on all nodes, and link faults need proxies', async () => {
  const state = newCluster(3, port)
  const configure = (...overrides: [string, string][]): void => {
    for (const node of state.nodes) writeNodeConfig(scratch, state, node, new Map(overrides))
  }
  const can = (network: LinkNetwork | null): string[] =>
    [
      ...new LocalTarget(new ProcessCluster(scratch, state), ['t'], network).supportedFaults,
    ].toSorted()
  expect(can(null)).toEqual(['kill', 'pause', 'stop'])
  configure(['test.faults', 'false'])
  expect(can(null)).toEqual(['kill', 'pause', 'stop'])
  configure(['test.faults', 'true'])
  const switches = ['cut-power', 'fill-disk', 'kill', 'pause', 'slow-disk', 'stop']
  expect(can(null)).toEqual(switches)
  configure(['test.faults', 'true'], ['remote.log.storage.system.enable', 'true'])
  const network = await LinkNetwork.open(state)
  expect(can(network)).toEqual(faults.filter(fault => !isDestructive(fault)).toSorted())
  network.close()
})

test('a fault on a node that exited unexpectedly fails with an error', async () => {
  const state = newCluster(1, port + 10)
  const target = new LocalTarget(new ProcessCluster(scratch, state), ['t'], null)
  await expect(target.applyAction('kill', 1)).rejects.toThrow('Node 1 exited unexpectedly')
  await expect(target.applyAction('fill-disk', 1)).rejects.toThrow('POST /faults/full-disk')
})

test("a target without access to the cluster's files rejects file faults", async () => {
  const target = new LocalTarget(new ProcessCluster(scratch, newCluster(1, port + 10)), ['t'], null)
  await expect(target.applyAction('new-disk', 1)).rejects.toThrow('requires a temporary cluster')
  await expect(target.applyAction('lose-log-dir', 1)).rejects.toThrow(
    'requires a temporary cluster',
  )
})

test('the manual lists every fault with its remedy, and every route', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/testing/chaos.md'), 'utf8')
  for (const fault of faults)
    expect(page).toContain(`| \`${fault}\` | \`${revertActionOf(fault)}\` |`)
  for (const route of Object.values(faultRoutes)) expect(page).toContain(`POST ${route}`)
})
