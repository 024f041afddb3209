/** Multiple log directories. The built package loads this on first use. */
export { DirectoryGenerations } from './node/directory-generations.ts'
export { openLogDirs } from './node/open-log-dirs.ts'
export { SecondaryDisk, withLogDirectory } from './node/secondary-disk.ts'
export { findOutdatedDirectories } from '@trimaran/log/generation-file'
