import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'

export const cannotMount =
  'no tmpfs can be mounted here: that takes Linux, and root or `unshare --user --mount`'

/** Mounts a file system of this size. Null means that this process cannot have one. */
export async function mountSmallDisk(directory: string, size: string): Promise<SmallDisk | null> {
  mkdirSync(directory, { recursive: true })
  const mount = ['-t', 'tmpfs', '-o', `size=${size}`, 'trimaran', directory]
  try {
    execFileSync('mount', mount, { stdio: 'ignore' })
    return new SmallDisk(directory, () => execFileSync('umount', ['-l', directory]))
  } catch {
    return mountWithoutRoot(directory, mount)
  }
}

/**
 * A child mounts it in a namespace of its own, which other processes of the user reach through
 * /proc.
 */
async function mountWithoutRoot(directory: string, mount: string[]): Promise<SmallDisk | null> {
  const script = 'mount "$@" && echo mounted && exec cat'
  const child = spawn(
    'unshare',
    ['--map-root-user', '--mount', 'sh', '-c', script, 'sh', ...mount],
    {
      stdio: ['pipe', 'pipe', 'ignore'],
    },
  )
  const isMounted = await Promise.race([
    once(child.stdout, 'data').then(() => true),
    once(child, 'exit').then(
      () => false,
      () => false,
    ),
  ])
  return isMounted
    ? new SmallDisk(`/proc/${child.pid}/root${directory}`, () => child.stdin.end())
    : null
}

export class SmallDisk {
  readonly directory: string
  readonly unmount: () => void

  constructor(directory: string, unmount: () => void) {
    this.directory = directory
    this.unmount = unmount
  }

  /** Writes a file until no byte is left. */
  fill(): void {
    const fd = openSync(join(this.directory, 'filler'), 'a')
    const block = Buffer.alloc(64 * 1024)
    for (let length = block.length; length > 0;) {
      try {
        if (writeSync(fd, block, 0, length) < length) length = 1
      } catch {
        length = Math.floor(length / 2)
      }
    }
    closeSync(fd)
  }

  removeFiller(): void {
    rmSync(join(this.directory, 'filler'))
  }
}
