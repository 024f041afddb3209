import { apis, encodeRequest } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { InProcessRequests } from '../../src/in-process/in-process-requests.ts'

function requestOf(clientId: string, paddingBytes = 0) {
  const parts = encodeRequest(apis.apiVersions, 0, { correlationId: 1, clientId }, {})
  const frame = Buffer.concat([...parts, Buffer.alloc(paddingBytes)]).subarray(4)
  return { listenerName: '', principal: 'User:a', ceiling: null, registryTopic: null, frame }
}

test.for([
  ['executed requests', 'execute', 512, 0],
  ['relayed requests', 'relay', 256, 0],
  ['relayed bytes', 'relay', 16, (1 << 20) - 100],
])('the proxy leaves %s for the console and the registry', async ([, method, count, padding]) => {
  const blocked = Promise.withResolvers()
  onTestFinished(() => blocked.resolve(null))
  const reservation = { close() {} }
  const listener = {
    nowMs: () => 0,
    forInProcessRequest: () => ({ handle: () => blocked.promise, reservation }),
  }
  const requests = new InProcessRequests({ securityProtocols: new Map() }, listener, () => null)
  const send = request =>
    method === 'execute'
      ? requests.execute(request, null)
      : requests.relay({ relay: () => blocked.promise }, 2, request)
  const fromProxy = requestOf('trimaran-rest-proxy', padding)
  const responses = Array.from({ length: count }, () => send(fromProxy))
  const other = send(requestOf('trimaran-console', padding))
  blocked.resolve(method === 'execute' ? null : { closeReason: '' })
  expect((await other).closeReason).toBe('')
  const served = (await Promise.all(responses)).filter(({ closeReason }) => closeReason === '')
  expect(served).toHaveLength(count * 0.75)
})
