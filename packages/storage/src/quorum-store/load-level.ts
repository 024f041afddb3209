import type { Level } from 'level'
import { ClusterError } from '@trimaran/common'

/** LevelDB's makers publish no binary for some systems, and the loader's own message names neither it nor a way out. */
export async function loadLevel(
  load = (): Promise<{ Level: typeof Level }> => import('level'),
): Promise<typeof Level> {
  try {
    return (await load()).Level
  } catch (cause) {
    const [reason] = String(cause instanceof Error ? cause.message : cause).split('\n')
    throw new ClusterError(
      'BAD_CONFIG',
      `LevelDB, which holds the metadata, does not load on ${process.platform}-${process.arch} (${reason}). On Arm it has binaries only for macOS and for Linux with glibc: use node:24-slim in the place of node:24-alpine`,
      { cause },
    )
  }
}
