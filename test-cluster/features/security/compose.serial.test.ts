/**
 * The three steps of the README with deploy/secure/docker-compose.yml, without an option that names
 * the cluster or a login.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  buildTimeoutMs,
  ComposeCluster,
  docker,
  hasDocker,
  repositoryRoot,
} from '../../support/docker.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'

const composePort = await allocatePorts()
const timeout = 240_000
const copies = join(repositoryRoot, 'deploy/secure/secrets')
const as = (user: string): string => `--command-config ${join(copies, `${user}.properties`)}`

describe.skipIf(!hasDocker)('the secured compose file', { timeout }, () => {
  const cluster = new ComposeCluster(composePort, { file: 'deploy/secure/docker-compose.yml' })
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-compose-'))
  const hadCopies = existsSync(copies)
  beforeAll(async () => {
    await cluster.down('-v')
    await cluster.compose('up', '-d', '--build')
  }, buildTimeoutMs)
  afterAll(async () => {
    rmSync(scratch, { recursive: true, force: true })
    await cluster.down('-v', '--timeout', '1')
    if (!hadCopies) rmSync(copies, { recursive: true, force: true })
  }, timeout)

  async function trimaran(line: string, input = ''): Promise<string> {
    const options = { input, timeoutMs: timeout }
    const { code, stdout, stderr } = await cluster.trimaran(line.split(' '), options)
    expect(code, `${line}:\n${stdout}${stderr}`).toBe(0)
    return stdout
  }

  test('right after up -d the CLI authenticates as admin; alice writes, and bob only reads', async () => {
    await trimaran('topics create orders --partitions 6 --replication-factor 3')
    await trimaran(`produce orders ${as('alice')}`, 'one\n')
    const denied = await cluster.trimaran(`produce orders ${as('bob')}`.split(' '), { input: 'a' })
    expect(denied).toMatchObject({ code: 1, stderr: expect.stringMatching(/authoriz/i) })
    const consume =
      'trimaran consume orders --from-beginning --exit-at-end --command-config /etc/trimaran/secrets/bob.properties'
    expect(await docker('exec', 'trimaran-secure-1', ...consume.split(' '))).toBe('one')
    const list =
      'trimaran schemas list --json --command-config /etc/trimaran/secrets/admin.properties'
    expect(await docker('exec', 'trimaran-secure-1', ...list.split(' '))).toBe('[]')
    const fromHost = await cluster.trimaran(['schemas', 'list', '--json'])
    expect(fromHost).toMatchObject({ stdout: '[]\n' })
    const stranger = await cluster.trimaran(['topics', 'list', '-b', cluster.brokers.join(',')])
    expect(stranger.stderr).toContain('TLS')
  })

  test("the host's credentials are owner-only, exclude the nodes' key, and are ignored by git", async () => {
    expect(statSync(copies)).toMatchObject({ uid: statSync(join(copies, '..')).uid, mode: 0o40700 })
    expect(readdirSync(copies)).not.toContain('node.pem')
    await runOk('git', ['check-ignore', join(copies, 'admin.properties')], { cwd: repositoryRoot })
  })

  test('chaos run kills leaders, and loses nothing', async () => {
    const output = await trimaran(`chaos run --duration 5 --history ${join(scratch, 'run.jsonl')}`)
    expect(output).toMatch(/kill node \d, the leader of/)
    expect(output).toContain('Every promise was kept. Nothing was lost.')
  })

  test('the next start generates no new secrets, and restores deleted copies', async () => {
    const before = readFileSync(join(copies, 'admin.properties'), 'utf8')
    await cluster.down()
    rmSync(join(copies, 'admin.properties'))
    await cluster.compose('up', '-d')
    expect(readFileSync(join(copies, 'admin.properties'), 'utf8')).toBe(before)
    expect(await trimaran('consume orders --from-beginning --exit-at-end')).toBe('one\n')
  })
})
