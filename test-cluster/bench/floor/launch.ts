import { type ChildProcess, fork } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { Address } from '../client.ts'
import { partitionCount } from '../load.ts'
import type { ClusterContext } from '../own-cluster.ts'
import { floorHost, type FloorPorts } from './node.ts'

const nextMessage = <T>(child: ChildProcess): Promise<T> =>
  new Promise((resolve, reject) => {
    child.once('message', message => resolve(message as T))
    child.once('exit', code =>
      reject(new Error(`a baseline (floor) node exited with code ${code}`)),
    )
  })

/** Starts one process per baseline node. They run until the measurement ends. */
export async function launchFloor(
  context: ClusterContext,
  nodeCount: number,
): Promise<readonly Address[]> {
  const children = Array.from({ length: nodeCount }, (_, nodeId) => {
    const directory = mkdtempSync(join(context.directory, 'floor-'))
    const args = [directory, String(nodeId), String(partitionCount)]
    const child = fork(join(import.meta.dirname, 'main.ts'), args)
    context.onEnd(async () => void child.kill('SIGKILL'))
    return child
  })
  const nodes = await Promise.all(children.map(nextMessage<FloorPorts>))
  for (const child of children) child.send(nodes)
  await Promise.all(children.map(nextMessage))
  return nodes.map(({ clients }) => ({ host: floorHost, port: clients }))
}
