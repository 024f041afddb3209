/** Multiple log directories. The built package loads this on first use. */
export { DirectoryGenerations } from './node/disks/directory-generations.ts'
export { openLogDirs } from './node/disks/open-log-dirs.ts'
export { SecondaryDisk, withLogDirectory } from './node/disks/secondary-disk.ts'
export { findOutdatedDirectories } from '@trimaran/log/generation-file'
