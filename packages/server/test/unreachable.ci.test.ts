import { expect, onTestFinished, test } from 'vitest'
import { serveHttp } from '../src/http/http-server.ts'
import { unreachableLines } from '../src/health/warning-lines.ts'

const unreachable = [{ nodeId: 3, address: 'c:9093', reason: 'connection refused', forMs: 6000 }]
const text = 'node 3 at c:9093 is unreachable: connection refused'

test('/healthz lists unreachable peers, and a serving node still responds with 200 and ok', async () => {
  const status = { leaderId: 2, role: 'follower', withdrawalReason: null }
  const node = { raft: { status }, broker: null, unreachable, logDirs: null }
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => node)
  onTestFinished(() => server.close())
  const request = async path => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`)
    return [response.status, await response.text(), response.headers.get('trimaran-unreachable')]
  }
  expect(await request('/healthz')).toEqual([200, 'ok\n', text])
  expect(await request('/healthz?verbose')).toEqual([200, `ok\n${text}\n`, text])
  status.leaderId = null
  expect(await request('/healthz')).toEqual([503, `no quorum leader is known\n${text}\n`, text])
})

test('nodes that cannot reach the same peer for the same reason share a line', () => {
  const nodes = [1, 2, 3].map(id => ({ id, unreachable: id === 3 ? [] : unreachable }))
  expect(unreachableLines(nodes)).toEqual([
    'nodes 1 and 2 cannot reach node 3 at c:9093: connection refused',
  ])
})

test('a decommissioned node is not listed as unreachable', () => {
  expect(unreachableLines([1, 2].map(id => ({ id, unreachable })))).toEqual([])
})

test('a refused connection is listed only if the node is running', () => {
  const reporter = { id: 1, unreachable: [{ ...unreachable[0], reason: 'ECONNREFUSED' }] }
  const linesFor = state => unreachableLines([reporter, { id: 3, state, unreachable: [] }])
  expect(linesFor('down')).toEqual([])
  expect(linesFor('fenced')).toHaveLength(1)
})
