import type { NodeId } from '@trimaran/common'
import { formatValue, warnAboutExtraArguments } from '../warnings.ts'
import type { Admin } from './admin.ts'
import { badConfig } from './arguments.ts'
import type { LogDirControls } from './options.ts'
import { SerialQueue } from './serial-queue.ts'

export function logDirControls(
  admin: Admin,
  restart: (nodeId: NodeId) => Promise<void>,
): LogDirControls {
  // Each change waits to see its own effect, which a concurrent one could undo first.
  const changes = new SerialQueue()
  const change = (action: 'fail' | 'repair' | 'replace') => (nodeId: NodeId, path: string) =>
    changes.run(async () => {
      admin.waits.throwIfStopped()
      const member = admin.members.get(nodeId)
      const { logDirs, logDirFaults: faults } = member
      if (faults === null || logDirs.indexOf(path) < 1)
        throw badConfig(`logDirs.${action}`, [
          faults === null
            ? 'the node has one log directory; start the cluster with { logDirs: 2 }'
            : `expected a directory after the first (${logDirs.slice(1).join(', ')}), got ${formatValue(path)}`,
        ])
      const isOnline = action !== 'fail'
      if (isOnline) {
        await member.shutdown()
        admin.waits.throwIfStopped()
        faults.failedPaths.delete(path)
        if (action === 'replace') faults.replace(path)
        await restart(nodeId)
      } else faults.failedPaths.add(path)
      if (!admin.connected.some(node => node === member.node)) return
      const propagated = admin.awaitPropagation(
        ({ brokers }) =>
          brokers.get(nodeId)?.logDirState?.directories.find(each => each.path === path)
            ?.isOnline === isOnline,
        `the state of ${path} on node ${nodeId} did not propagate to all nodes`,
      )
      await member.abortOnStop(propagated)
    })
  const controls: LogDirControls = {
    paths: nodeId => [...admin.members.get(nodeId).logDirs],
    fail: change('fail'),
    repair: change('repair'),
    replace: change('replace'),
  }
  warnAboutExtraArguments(controls, { paths: 1, fail: 2, repair: 2, replace: 2 }, 'logDirs.')
  return controls
}
