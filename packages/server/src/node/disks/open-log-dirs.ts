import { type EmitEvent, must, type Uuid } from '@trimaran/common'
import type { LogDirectoryOptions } from '@trimaran/log'
import { LogDirs } from '@trimaran/log/log-dirs'
import { type Image, isLogDirCordoned, supportsMultipleLogDirs } from '@trimaran/metadata'
import type { DiskStack } from './disk-stack.ts'
import { LogDirMonitor, type VolumeRef } from './log-dir-monitor.ts'
import type { NodeDisks } from './node-disks.ts'
import type { ClusterNodeOptions } from '../node-options.ts'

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
  const onDisk = (id: Uuid, directory: string, { guarded, space, hungDisk }: DiskStack) => ({
    id,
    path: directory,
    isRestored: disks.generations?.restoredIds.has(id) === true,
    logs: { ...primaryOptions, directory, disk: guarded, diskCapacity: space },
    isHung: () => hungDisk.stall?.isHung === true,
  })
  const logDirs = new LogDirs({
    primary: onDisk(config.directoryId, config.logDirectory, disks.primary),
    secondaries: secondaryLogDirs.map(each => {
      const { id, path } = each
      if ('failure' in each) return { id, path, logs: each.failure, isHung: () => false }
      return onDisk(id, path, must(disks.secondaries.get(path), 'the disk is missing').stack)
    }),
    isCordoned: path => isLogDirCordoned(image(), config.nodeId, path),
    mayUseSecondaries: () => supportsMultipleLogDirs(image()),
  })
  const onFailure = ({ index, path, id, failure: err }: LogDirs['dirs'][number]): void => {
    if (err === null) return
    if (index === 0) return failed(err)
    disks.secondaries.get(path)?.fail(err)
    const hint =
      err.code === 'WRONG_DIRECTORY'
        ? 'mount the current disk and restart the node'
        : 'repair or mount the disk and restart the node; if its data is gone, restart with ' +
          `replaced.log.dir.ids=${id}`
    primaryOptions.logEvent('error', 'log directory is offline', { path, err, hint })
  }
  logDirs.onFailure(onFailure)
  for (const dir of logDirs.dirs) {
    const disk = disks.secondaries.get(dir.path)
    if (disk !== undefined) disk.onFailure = error => dir.fail(error)
    onFailure(dir)
  }
  const sharesPool = secondaryLogDirs.some(each => 'pool' in each && each.pool === '')
  const volumes = new Map<string, VolumeRef>([
    [config.logDirectory, { device: 'primary', pool: sharesPool ? '' : null }],
  ])
  for (const each of secondaryLogDirs) {
    if ('failure' in each) continue
    volumes.set(each.path, { device: each.device ?? each.path, pool: each.pool ?? null })
    // Recovery tolerates some read errors, so it may have completed despite a timeout.
    const timeout = each.endStartup?.()
    if (timeout) disks.secondaries.get(each.path)?.fail(timeout)
  }
  const diskOf = (path: string): DiskStack => disks.diskOf(path)
  disks.monitor = new LogDirMonitor({
    nodeId: config.nodeId,
    logDirs,
    diskOf,
    volumes,
    image,
    emit,
  })
  return logDirs
}
