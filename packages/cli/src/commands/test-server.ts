import { Socket } from 'node:net'
import { parseOverrides, UsageError } from '@trimaran/common/tool'
import { isContainerService, writeHealthAddress } from '@trimaran/container/image/health'
import { printWarning } from '@trimaran/terminal/output'
import { startTestServer } from '@trimaran/testkit/runners/test-server/test-server'

interface Options {
  readonly nodes: number
  readonly host: '127.0.0.1' | '0.0.0.0'
  readonly port?: number
  readonly controlPort?: number
  readonly token?: string
  readonly timing: 'fast' | 'kafka'
  readonly logDirs: number
  readonly registry?: boolean
  readonly exitWithParent?: boolean
  readonly override: readonly string[]
}

const parentPollMs = 250
const portMax = 65_535

export async function runTestServer({
  port,
  override,
  exitWithParent,
  ...options
}: Options): Promise<void> {
  const { nodes, controlPort = 0, host } = options
  if (Math.max((port ?? 0) + nodes - 1, controlPort) > portMax)
    throw new UsageError(`--port and --control-port must keep all ports at or below ${portMax}.`)
  const stopped = Promise.withResolvers<unknown>()
  process.once('SIGINT', stopped.resolve).once('SIGTERM', stopped.resolve)
  if (exitWithParent) watchParent(() => stopped.resolve(null))
  const server = await startTestServer({
    ...options,
    config: Object.fromEntries(parseOverrides(override)),
    ...(port !== undefined && { ports: Array.from({ length: nodes }, (_, index) => port + index) }),
  })
  if (isContainerService()) {
    writeHealthAddress({ host, port: Number(new URL(server.addresses.controlUrl).port || 80) })
    if (host !== '0.0.0.0') printWarning('Published ports are unreachable without --host 0.0.0.0.')
  }
  process.stdout.write(`${JSON.stringify(server.addresses)}\n`)
  await stopped.promise
  await server.stop()
}

/** A launcher such as npx outlives the test process, but passes on its standard input. */
function watchParent(onExit: () => void): void {
  const isPiped = process.stdin instanceof Socket && !process.stdin.isTTY
  if (isPiped) process.stdin.on('end', onExit).on('error', onExit).resume().unref()
  else
    printWarning(
      '--exit-with-parent watches only the direct parent, because standard input is not a pipe. If a launcher such as npx or a shell starts the server, give it a pipe and keep that open.',
    )
  const parentPid = process.ppid
  // Windows does not reparent an orphan, so its ppid never changes.
  setInterval(() => {
    if (process.ppid !== parentPid || !isRunning(parentPid)) onExit()
  }, parentPollMs).unref()
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
