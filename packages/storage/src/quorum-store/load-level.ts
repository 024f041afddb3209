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
      `LevelDB, which stores the metadata, cannot be loaded on ${process.platform}-${process.arch} (${reason}). ${advice()}`,
      { cause },
    )
  }
}

function advice(): string {
  if (process.platform === 'win32' && process.arch === 'arm64')
    return 'It has no binary for Windows on Arm: install the x64 build of Node.js, which Windows 11 emulates, and reinstall the package, or use WSL or Docker'
  if (process.platform === 'linux')
    return 'On Arm, its Linux binaries need glibc: use node:26-slim instead of node:26-alpine'
  return 'It has binaries for Linux, macOS and x64 Windows: on those, reinstall the package; elsewhere, use Docker'
}
