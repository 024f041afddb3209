import { setTimeout as sleep } from 'node:timers/promises'
import { sendSignal } from '@trimaran/local-cluster/platform/process-control'
import { single } from '../options.ts'
import { runningNodes } from '../running-nodes.ts'
import type { Script } from '../script.ts'

/** A node allows itself 30 seconds for a graceful shutdown. */
const shutdownTimeoutMs = 35_000
const pollEveryMs = 20

/**
 * kafka-server-stop.sh gracefully stops the nodes that kafka-server-start started on this machine.
 */
export const serverStop: Script = {
  purpose: 'Stops the nodes that kafka-server-start started on this machine.',
  options: {
    'node-id': single('Only the node with this id.'),
    'process-role': single('Only nodes with these roles: broker, controller or broker,controller.'),
  },
  run: async options => {
    const roles = options.value('process-role')?.split(',') ?? []
    const id = options.wholeNumber('node-id')
    const selected = runningNodes().filter(
      node =>
        (id === undefined || node.nodeId === id) &&
        roles.every(
          role =>
            (role === 'broker' && node.isBroker) || (role === 'controller' && node.isController),
        ),
    )
    if (selected.length === 0) {
      process.stdout.write('No kafka server to stop\n')
      return 1
    }
    for (const { pid } of selected) sendSignal(pid, 'SIGTERM')
    const deadlineMs = performance.now() + shutdownTimeoutMs
    const isRunning = ({ pid }: { readonly pid: number }): boolean =>
      runningNodes().some(node => node.pid === pid)
    while (selected.some(isRunning)) {
      if (performance.now() > deadlineMs) {
        process.stderr.write('The node has not stopped yet; check its log for the reason.\n')
        return 1
      }
      await sleep(pollEveryMs)
    }
    return 0
  },
}
