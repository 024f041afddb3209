import type { Level } from 'level'
import { ClusterError } from '@trimaran/common'

/**
 * LevelDB has no prebuilt binary for some platforms, and the loader's own error names neither
 * LevelDB nor a fix.
 */
export async function loadLevel(
  load = (): Promise<{ Level: typeof Level }> => import('level'),
): Promise<typeof Level> {
  try {
    return (await load()).Level
  } catch (cause) {
    const [reason] = String(cause instanceof Error ? cause.message : cause).split('\n')
    throw new ClusterError(
      'BAD_CONFIG',
      `LevelDB, which stores the metadata, cannot be loaded on ${process.platform}-${process.arch} (${reason}). On Arm it has binaries only for macOS and for Linux with glibc: use node:24-slim instead of node:24-alpine`,
      { cause },
    )
  }
}
