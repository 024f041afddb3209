import { createInterface } from 'node:readline'
import { FaultEvents } from '@trimaran/chaos/fault-events'
import { Lab, labNodes, labSettings } from '@trimaran/chaos/lab/lab'
import { TemporaryCluster } from '@trimaran/chaos/targets/temporary-cluster'
import { formatCount, UsageError } from '@trimaran/common/tool'
import { assets } from '@trimaran/console/assets'
import { labRoutes, recordsPerSecondMax } from '@trimaran/console/lab'
import { serveConsole } from '@trimaran/console/serve'
import { bold, dim, printLine } from '@trimaran/terminal/output'
import { onInterrupt } from '@trimaran/runtime/platform/interrupts'

interface LabOptions {
  readonly port: number
  readonly consolePort?: number
  readonly rate: number
}

/**
 * `trimaran lab`: runs a temporary cluster under load, with a web console from which the user
 * injects faults.
 */
export async function runLab({ port, consolePort, rate }: LabOptions): Promise<void> {
  if (rate > recordsPerSecondMax)
    throw new UsageError(
      `--rate must be at most ${recordsPerSecondMax}. For higher load, use trimaran perf.`,
    )
  const interrupted = new Promise<void>(resolve => onInterrupt(resolve))
  // Exit explicitly when the terminal closes, so that the exit handler kills the nodes.
  process.once('SIGHUP', () => process.exit(129))
  const cluster = await TemporaryCluster.prepare({
    purpose: 'lab',
    nodes: labNodes,
    port,
    hasProxies: true,
  })
  const faults = new FaultEvents('lab')
  const lab = new Lab(cluster, {
    loadSettings: { recordsPerSecond: rate, acks: 'all' },
    faultEvents: faults,
  })
  const closers: (() => Promise<void> | void)[] = [
    () => cluster.close({ keepsFiles: false }),
    () => lab.close(),
  ]
  try {
    const webConsole = await serveConsole({
      bootstrapServers: cluster.bootstrapServers,
      port: consolePort,
      isLab: true,
      assets,
      extraRoutes: labRoutes(lab),
      extraEvents: () => faults.all,
    })
    closers.push(() => webConsole.close())
    printLine(dim(`Starting ${labNodes} nodes in ${cluster.processes.directory}…`))
    await cluster.start(Object.entries(labSettings))
    await lab.open()
    printLine(`${bold('Lab')}      ${webConsole.link()}`)
    printLine(`${bold('Clients')}  ${cluster.bootstrapServers}`)
    printLine(
      dim('The link can be used once. Press Enter for a new link, or Ctrl-C to stop the lab.'),
    )
    const lines = createInterface({ input: process.stdin }).on('line', () =>
      printLine(webConsole.link()),
    )
    closers.push(() => lines.close())
    await interrupted
    const { acknowledged, lost, duplicated } = lab.state.tally
    printLine(
      `${formatCount(acknowledged, 'record')} acknowledged, ${lost} lost, ${duplicated} duplicated.`,
    )
  } finally {
    for (const close of closers.reverse()) await close()
  }
}
