import children from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { afterEach, expect, test, vi } from 'vitest'
import { writeNodeConfig } from '../src/processes/node-config.ts'
import { prepareSecurity } from '../src/processes/secured.ts'
import { writeState } from '../src/processes/state.ts'
import { createSecrets } from '../src/secure/secrets-directory.ts'

const directory = scratchDirectory()
afterEach(() => void vi.restoreAllMocks())

/** Records what icacls would be asked to do, and how much the path held at that time. */
function onWindows(status = 0) {
  const calls = []
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  vi.spyOn(children, 'spawnSync').mockImplementation((_program, [path, ...args]) => {
    const stats = statSync(path)
    const size = stats.isDirectory() ? readdirSync(path).length : stats.size
    calls.push({ name: path.slice(directory.length + 1).replace(/new-\w+$/, 'new'), size, args })
    return { status, stderr: 'Access is denied.\r\n' }
  })
  return calls
}

test('every path with secrets stops inheriting permissions while it is still empty', () => {
  const calls = onWindows()
  const node = { id: 1, port: 9092, nodePort: 9093, httpPort: 9094, roles: 'broker,controller' }
  const state = { isSecured: true, clusterId: 'c', nodes: [node], settings: {} }
  writeState(directory, state)
  writeNodeConfig(directory, state, node, prepareSecurity(directory, state))
  expect(calls.map(({ name, size }) => `${name} ${size}`)).toEqual([
    'cluster.json.tmp 0',
    'secrets.new 0',
    'client.properties 0',
    'node-1 0',
  ])
  expect(calls[1].args.slice(0, 3)).toEqual(['/inheritance:r', '/grant:r', '*S-1-3-4:(OI)(CI)F'])
})

test('a failure to restrict the permissions is reported', () => {
  onWindows(5)
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  createSecrets(join(directory, 'other'), ['admin'])
  expect(write).toHaveBeenCalledWith(expect.stringMatching(/Other users .* Access is denied/))
})
