/**
 * The files of `cluster secrets` and `cluster up --secure`. test-cluster/features/security/ starts
 * such clusters.
 */
import { X509Certificate } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { prepareSecurity, requireNoSecrets } from '@trimaran/local-cluster/processes/secured'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { writeState } from '@trimaran/local-cluster/processes/state'
import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { trimaran } from '@trimaran/test-support/cli/local-cli'

const scratch = scratchDirectory()
const contentOf = (directory: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(directory).map(name => [name, readFileSync(join(directory, name), 'utf8')]),
  )

test('secrets are generated once, readable only by their owner, and nodes get no plaintext password', async () => {
  const directory = join(scratch, 'new', 'secrets')
  await trimaran('cluster', 'secrets', directory, '--host', 'kafka-1', '--user', 'shop')
  const files = contentOf(directory)
  expect(Object.keys(files).join(' ')).toBe(
    '.gitignore ca.pem node.pem server.properties shop.kcat shop.properties',
  )
  for (const name of ['.', ...Object.keys(files)])
    expect(statSync(join(directory, name)).mode & 0o077).toBe(0)
  expect(new X509Certificate(files['node.pem']).checkHost('kafka-1')).toBe('kafka-1')
  const [, password] = /password=(\w{32})\n/.exec(files['shop.kcat'])
  expect(files['server.properties']).not.toContain(password)
  const again = await trimaran('cluster', 'secrets', directory, '--host', 'kafka-2')
  expect(again.stderr).toContain('was created without admin, alice, bob, kafka-2')
  expect(contentOf(directory)).toEqual(files)
})

test('existing files are not overwritten, and a user name cannot be a path', async () => {
  const directory = join(scratch, 'own')
  mkdirSync(directory)
  writeFileSync(join(directory, 'client.properties'), 'mine')
  expect((await trimaran('cluster', 'secrets', directory)).stderr).toContain('it is not empty')
  expect((await trimaran('cluster', 'secrets', directory, '--user', '../a')).code).toBe(2)
  expect(() => requireNoSecrets(directory)).toThrow('client.properties, which already exists')
  expect(contentOf(directory)).toEqual({ 'client.properties': 'mine' })
})

test('secrets are not regenerated for a cluster that has lost them', () => {
  const directory = join(scratch, 'lost')
  mkdirSync(join(directory, 'node-1', 'data'), { recursive: true })
  expect(() => prepareSecurity(directory, newCluster(1, 9092))).toThrow('Restore the file')
})

test('--secure does not start a cluster that was created without it', async () => {
  const directory = join(scratch, 'plain')
  writeState(directory, newCluster(1, 16_400))
  expect(await trimaran('cluster', 'up', '-d', '--secure', '--dir', directory)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('was created without --secure'),
  })
})
