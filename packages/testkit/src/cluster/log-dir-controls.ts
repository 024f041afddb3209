import type { NodeId } from '@trimaran/common'
import type { Admin } from './admin.ts'
import { badConfig } from '../support/arguments.ts'
import type { LogDirAction } from './log-dir-faults.ts'
import type { LogDirControls } from './options.ts'

/** Implements `cluster.logDirs`, with which a test fails, repairs or replaces a log directory. */
export function logDirControls(
  admin: Admin,
  restart: (nodeId: NodeId) => Promise<void>,
): LogDirControls {
  const change = (action: LogDirAction) => async (nodeId: NodeId, path: string) => {
    const handle = admin.nodes.get(nodeId)
    if (handle.logDirFaults === null)
      throw badConfig(`logDirs.${action}`, [
        'the node has one log directory; start the cluster with { logDirs: 2 }',
      ])
    await handle.logDirFaults.change(action, path, { admin, handle, restart })
  }
  return {
    paths: nodeId => [...admin.nodes.get(nodeId).logDirs],
    fail: change('fail'),
    repair: change('repair'),
    replace: change('replace'),
  }
}
