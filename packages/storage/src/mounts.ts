/** Reads Linux's mount table, to find out which directories share their free space. */
import { readFileSync } from 'node:fs'

export interface Mount {
  readonly mountPoint: string
  /** As in `fs.Stats.dev`. */
  readonly device: number
  readonly type: string
  readonly source: string
}

/** Identifies the storage that holds a directory. */
export interface VolumeId {
  /** Directories with the same device use the same file system. */
  readonly device: number
  /** The ZFS pool. Its datasets are separate file systems that share its free space. */
  readonly pool: string | null
}

const mountTablePath = '/proc/self/mountinfo'

const unescape = (field = ''): string =>
  field.replaceAll(/\\([0-7]{3})/g, (_all, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  )

/** Later mounts hide earlier ones. The format is described in proc_pid_mountinfo(5). */
export function readMounts(path = mountTablePath): Mount[] {
  const lines = readFileSync(path, 'utf8').split('\n').filter(Boolean)
  return lines.map(line => {
    const fields = line.split(' ')
    const [major = 0, minor = 0] = (fields[2] ?? '').split(':').map(Number)
    const [type = '', source] = fields.slice(fields.indexOf('-', 6) + 1)
    const device = (minor % 256) + major * 256 + Math.floor(minor / 256) * 2 ** 20
    return { mountPoint: unescape(fields[4]), device, type, source: unescape(source) }
  })
}

function readMountsIfAvailable(): Mount[] {
  try {
    return readMounts()
  } catch {
    // Without /proc, as on macOS and Windows, only the device number identifies a volume.
    return []
  }
}

/** `realPath` must not contain symbolic links, and `dev` is its device number. */
export function identifyVolume(
  realPath: string,
  dev: number,
  mounts = readMountsIfAvailable(),
): VolumeId {
  const mount = mounts
    .filter(({ mountPoint }) => `${realPath}/`.startsWith(mountPoint.replace(/\/?$/, '/')))
    .sort((a, b) => a.mountPoint.length - b.mountPoint.length)
    .at(-1)
  // Each Btrfs subvolume has its own `dev`, but reports the sizes of the whole file system.
  if (mount?.type === 'btrfs') return { device: mount.device, pool: null }
  return { device: dev, pool: mount?.type === 'zfs' ? mount.source.replace(/\/.*/, '') : null }
}
