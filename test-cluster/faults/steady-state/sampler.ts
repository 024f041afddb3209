import { globSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeProcess } from '../../support/child-cluster.ts'
import { logDirsOf } from './cluster.ts'
import type { Sample } from './flatness.ts'
import { request } from './http.ts'

type ThreadMemory = Record<string, { readonly heap: number; readonly buffers: number }>

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

/** Returns sizes by relative path. Directories are included, since empty ones can leak too. */
export function listSizes(root: string): Map<string, number> {
  const sizes = new Map<string, number>()
  for (const path of globSync(['**/*', '**/.*', '**/.*/**/*'], { cwd: root })) {
    const stats = statSync(join(root, path), { throwIfNoEntry: false })
    if (stats !== undefined) sizes.set(path, stats.isFile() ? stats.size : 0)
  }
  return sizes
}

function kindOf(path: string): string {
  if (path.startsWith('events/')) return 'journal'
  if (path.startsWith('quorum/level/')) return 'quorum'
  if (path === '.trimaran_logs') return 'inventory'
  return path.includes('-stray') ? 'strays' : 'data'
}

export const probe = (node: NodeProcess, action: 'measure' | 'snapshot'): Promise<string> =>
  request(`http://localhost/${action}`, { socketPath: join(node.directory, 'probe') })

export async function measure(
  nodes: readonly NodeProcess[],
  objectSizes: readonly number[],
): Promise<Sample['values']> {
  const values: Record<string, number> = {
    'bucket bytes': sum(objectSizes),
    'bucket files': objectSizes.length,
  }
  for (const node of nodes) {
    const name = `node-${node.nodeId}`
    const threads = JSON.parse(await probe(node, 'measure')) as ThreadMemory
    for (const [thread, { heap, buffers }] of Object.entries(threads)) {
      values[`${name} ${thread} heap`] = heap
      values[`${name} ${thread} buffers`] = buffers
    }
    const files = logDirsOf(node).flatMap(root => Array.from(listSizes(root)))
    const sizesOf = (kind: string): number[] =>
      files.filter(([path]) => kindOf(path) === kind).map(([, size]) => size)
    const data = sizesOf('data')
    values[`${name} rss`] = node.rssBytes()
    values[`${name} descriptors`] = readdirSync(`/proc/${node.pid}/fd`).length
    values[`${name} disk bytes`] = sum(data)
    values[`${name} disk files`] = data.length
    for (const kind of ['journal', 'inventory', 'quorum', 'strays'])
      values[`${name} ${kind}`] = sum(sizesOf(kind))
  }
  return values
}
