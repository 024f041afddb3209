/** The client of stall-probe.mjs. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { isolatedEnvironment } from '../../../support/run.ts'

export type Stalls = Record<'stall' | 'stallCpu' | 'gc', number>

export const probeEnvironment = (directory: string): NodeJS.ProcessEnv =>
  isolatedEnvironment({
    NO_COLOR: '1',
    NODE_OPTIONS: `--import=${new URL('./stall-probe.mjs', import.meta.url).href}`,
    STALL_PROBE_DIRECTORY: directory,
  })

/** Returns a function that ends the measurement, and returns the maximums of all processes. */
export async function watchStalls(
  directory: string,
  pids: readonly number[],
): Promise<() => Promise<Stalls>> {
  const sockets = pids.map(pid => connect(join(directory, `probe-${pid}`)))
  await Promise.all(sockets.map(socket => once(socket, 'readable')))
  return async () => {
    const nodes = (await Promise.all(sockets.map(socket => json(socket.end())))) as Stalls[]
    const longest = (key: keyof Stalls): number => Math.max(...nodes.map(node => node[key]))
    return { stall: longest('stall'), stallCpu: longest('stallCpu'), gc: longest('gc') }
  }
}
