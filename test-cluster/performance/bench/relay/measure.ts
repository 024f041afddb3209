/** Measures what three copies over gRPC cost without any of a broker's other work. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { cpuTimeMs, mainThreadTimeMs, sum } from '../processes.ts'
import type { Sample } from '../results.ts'
import type { WorkloadRun } from '../runner.ts'
import { message } from './message.ts'

const inFlightMax = 8
const messageCounts = { round: 400, smoke: 20 }

async function send(socket: Socket, count: number): Promise<void> {
  let [sent, acknowledged] = [0, 0]
  const fill = (): void => {
    for (; sent < Math.min(count, acknowledged + inFlightMax); sent++) socket.write(message)
  }
  fill()
  for await (const data of socket.iterator({ destroyOnReturn: false })) {
    acknowledged += (data as Buffer).length
    if (acknowledged === count) return
    fill()
  }
  throw new Error('the relay closed its connection')
}

async function measureRound(parent: string, count: number): Promise<Sample> {
  const directory = mkdtempSync(join(parent, 'relay-'))
  const children: ChildProcess[] = []
  const launch = async (...followerPorts: string[]): Promise<string> => {
    const args = [join(import.meta.dirname, 'main.ts'), join(directory, String(children.length))]
    const child = spawn(process.execPath, [...args, ...followerPorts], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    children.push(child)
    return String(await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) })).trim()
  }
  let socket: Socket | undefined
  try {
    const port = await launch(await launch(), await launch())
    socket = connect({
      host: '127.0.0.1',
      port: Number(port),
      signal: AbortSignal.timeout(120_000),
    })
    const pids = children.map(child => must(child.pid, 'pid'))
    const read = () => ({
      atMs: performance.now(),
      cpuMs: sum(pids.map(cpuTimeMs)),
      loopMs: sum(pids.map(mainThreadTimeMs)),
    })
    await send(socket, count)
    const warm = read()
    await send(socket, count)
    const end = read()
    const bytes = count * message.length
    for (const index of children.keys())
      if (statSync(join(directory, String(index))).size !== 2 * bytes)
        throw new Error(`relay process ${index} did not write all messages`)
    return {
      value: bytes / 1000 / (end.atMs - warm.atMs),
      cpu: ((end.cpuMs - warm.cpuMs) * 1e9) / bytes,
      eventLoop: ((end.loopMs - warm.loopMs) * 1e9) / bytes,
    }
  } finally {
    socket?.destroy()
    for (const child of children) child.kill('SIGKILL')
    rmSync(directory, { recursive: true })
  }
}

export async function relayFloor(run: WorkloadRun): Promise<void> {
  const count = messageCounts[run.isSmoke ? 'smoke' : 'round']
  for (let round = 0; round < run.rounds; round++) {
    await run.sampleBackground()
    run.record('current', await measureRound(run.testbed.directory, count))
  }
}
