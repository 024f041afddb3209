import { expect, test, vi } from 'vitest'
import { canUsePrivateApi, privateApis } from '../src/process/private-apis.ts'

function enabledApis(versions, disabled?, emitWarning = message => expect.fail(message)) {
  const runtime = { versions, env: { TRIMARAN_DISABLE_PRIVATE_APIS: disabled }, emitWarning }
  return privateApis.filter(api => canUsePrivateApi(api, runtime))
}

test.for(['26.0.0', '26.15.1'])('private APIs are enabled on Node %s', node => {
  expect(enabledApis({ node })).toEqual(privateApis)
  expect(enabledApis({ node }, '')).toEqual(privateApis)
})

test.for(['25.0.0', '27.0.0'])('the internals of Node %s are not used', node => {
  expect(enabledApis({ node })).toEqual(['jest-state', 'kafkajs-runner'])
})

test.for(['bun', 'deno'])('no private API is used on %s, which reports a Node version', name => {
  expect(enabledApis({ node: '26.3.0', [name]: '2.0.0' })).toEqual([])
})

test('the environment variable disables the named APIs, or all of them', () => {
  const enabled = enabledApis({ node: '26.1.0' }, 'zlib-handle, v8-flags')
  expect(privateApis.filter(api => !enabled.includes(api))).toEqual(['zlib-handle', 'v8-flags'])
  expect(enabledApis({ node: '26.1.0' }, 'all')).toEqual([])
})

test('an unknown name disables all private APIs, with one warning', () => {
  const warn = vi.fn<(message: string) => void>()
  expect(enabledApis({ node: '26.1.0' }, 'zlib', warn)).toEqual([])
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(/"zlib".*zlib-handle/))
})
