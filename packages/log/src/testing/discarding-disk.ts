import { type Disk, type DiskFile, emptyBytes } from '@trimaran/common'

/**
 * A disk that discards segment data, so that an append benchmark measures only the log's own work.
 */
export function discardingDisk(disk: Disk): Disk {
  const discardingFile = (path: string): DiskFile => {
    let sizeBytes = 0
    return {
      path,
      get sizeBytes() {
        return sizeBytes
      },
      append: parts => {
        for (const part of parts) sizeBytes += part.length
      },
      read: () => emptyBytes,
      readAsync: () => Promise.resolve(emptyBytes),
      truncate: toBytes => (sizeBytes = toBytes),
      sync: () => Promise.resolve(),
      syncNow: () => {},
      close: () => {},
    }
  }
  return {
    open: (path, options) =>
      path.endsWith('.log') ? discardingFile(path) : disk.open(path, options),
    exists: path => disk.exists(path),
    list: directory => disk.list(directory),
    makeDirectory: directory => disk.makeDirectory(directory),
    rename: (from, to) => disk.rename(from, to),
    removeFile: path => disk.removeFile(path),
    removeDirectory: directory => disk.removeDirectory(directory),
    readFile: path => disk.readFile(path),
    readFileAsync: path => disk.readFileAsync(path),
    pageCacheId: () => null,
    modifiedAtMs: () => null,
    modifiedAtMsAsync: () => Promise.resolve(null),
    volume: () => disk.volume(),
    writeFileAtomic: (path, content) => disk.writeFileAtomic(path, content),
    syncDirectory: directory => disk.syncDirectory(directory),
    syncDirectoryAsync: directory => disk.syncDirectoryAsync(directory),
  }
}
