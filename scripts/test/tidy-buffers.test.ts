import { expect, test } from 'vitest'
import { checkBufferOwnership } from '../tidy-buffers.ts'

const check = (text: string, path = 'packages/server/src/example.ts') =>
  checkBufferOwnership({ path, text })

test.each([
  'buffer.transfer(0)',
  '(chunk.buffer as ArrayBuffer)?.transfer()',
  "buffer['transferToFixedLength'](0)",
  'port.postMessage(frame, [frame.buffer])',
  'parentPort?.postMessage(result, hasBytes ? [result.buffer] : [])',
  'port.postMessage(frame, { transfer })',
  'structuredClone(frame, { transfer: [frame.buffer] })',
  'new Worker(url, { transferList: [frame.buffer] })',
  'new Worker(url, { transferList })',
])('%s is rejected outside the ownership module', code => {
  expect(check(`// first line\n${code}`)).toEqual([expect.stringContaining('example.ts:2: ')])
  expect(check(code, 'packages/common/src/bytes/owned-bytes.ts')).toEqual([])
})

test.each([
  'port.postMessage(message)',
  'port.postMessage(message, [])',
  'port.postMessage(frame, transferList(frame))',
  'new Worker(url, { transferList: transferList(port) })',
  'structuredClone(scope)',
  'links.transfer(peer, lane, direction)',
  '// buffer.transfer(0)',
])('%s is allowed', code => {
  expect(check(code)).toEqual([])
})
