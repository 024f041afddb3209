/** A node serves the HTTP routes that the manual documents. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { trimaran } from '@trimaran/test-support/cli/local-cli'

const port = await allocatePorts()

describe('a running node', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-routes-'))
  const run = (line: string) => trimaran(...line.split(' '))
  const request = (method: string, path: string) =>
    fetch(`http://127.0.0.1:${port + 2000}${path}`, { method })
  beforeAll(async () => {
    const up = await run(`cluster up -d -n 1 -p ${port} -o test.faults=true --dir ${directory}`)
    if (up.code !== 0) throw new Error(up.stderr)
  })
  afterAll(async () => {
    await run(`cluster down --dir ${directory}`)
    rmSync(directory, { recursive: true, force: true })
  })

  test.each([
    ['GET', '/healthz', 'ok'],
    ['HEAD', '/healthz', ''],
    ['GET', '/metrics', '# TYPE'],
    ['GET', '/status', '"nodeId":1'],
    ['GET', '/profile?seconds=1', '"samples"'],
    ['POST', '/faults/slow-disk?ms=1', 'done'],
    ['POST', '/faults/full-disk', 'done'],
    ['POST', '/faults/repaired-disk', 'done'],
  ])('serves %s %s', async (method, path, text) => {
    const response = await request(method, path)
    expect([response.status, await response.text()]).toEqual([200, expect.stringContaining(text)])
  })

  test('dies on POST /faults/power-cut', async () => {
    await expect(request('POST', '/faults/power-cut')).rejects.toThrow('fetch failed')
  })
})
