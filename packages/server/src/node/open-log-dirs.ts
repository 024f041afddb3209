import { type EmitEvent, must } from '@trimaran/common'
import type { LogDirectoryOptions } from '@trimaran/log'
import { LogDirs } from '@trimaran/log/log-dirs'
import { type Image, isLogDirCordoned, supportsMultipleLogDirs } from '@trimaran/metadata'
import type { DiskStack } from './disk-stack.ts'
import { LogDirMonitor } from './log-dir-monitor.ts'
import type { NodeDisks } from './node-disks.ts'
import type { ClusterNodeOptions } from './node-options.ts'

interface Parts {
  readonly disks: NodeDisks
  readonly emit: EmitEvent
  readonly image: () => Image
  readonly failed: (error: unknown) => void
}

/** Opens the logs of a node with several directories. A disk and its logs fail together. */
export function openLogDirs(
  { config, secondaryLogDirs = [] }: ClusterNodeOptions,
  primaryOptions: LogDirectoryOptions,
  { disks, image, failed, emit }: Parts,
): LogDirs {
  const onDisk = (directory: string, { guarded, space, hungDisk }: DiskStack) => ({
    path: directory,
    logs: { ...primaryOptions, directory, disk: guarded, diskCapacity: space },
    isHung: () => hungDisk.stall?.isHung === true,
  })
  const logDirs = new LogDirs({
    primary: { id: config.directoryId, ...onDisk(config.logDirectory, disks.primary) },
    secondaries: secondaryLogDirs.map(each => {
      const { id, path } = each
      if ('failure' in each) return { id, path, logs: each.failure, isHung: () => false }
      return { id, ...onDisk(path, must(disks.secondaries.get(path), 'the disk is missing').stack) }
    }),
    isCordoned: path => isLogDirCordoned(image(), config.nodeId, path),
    mayUseSecondaries: () => supportsMultipleLogDirs(image()),
  })
  const onFailure = ({ index, path, id, failure: err }: LogDirs['dirs'][number]): void => {
    if (err === null) return
    if (index === 0) return failed(err)
    disks.secondaries.get(path)?.fail(err)
    const hint =
      'repair or mount the disk and restart the node; if its data is gone, restart with ' +
      `replaced.log.dir.ids=${id}`
    primaryOptions.logEvent('error', 'log directory is offline', { path, err, hint })
  }
  logDirs.onFailure(onFailure)
  for (const dir of logDirs.dirs) {
    const disk = disks.secondaries.get(dir.path)
    if (disk !== undefined) disk.onFailure = error => dir.fail(error)
    onFailure(dir)
  }
  const diskOf = (path: string): DiskStack => disks.diskOf(path)
  disks.monitor = new LogDirMonitor({ nodeId: config.nodeId, logDirs, diskOf, image, emit })
  return logDirs
}
