/** Multiple log directories. The built package loads this on first use. */
export { connectLogDirs } from './disks/jbod.ts'
export { DirectoryRequestQuotas } from './leader/directory-request-quotas.ts'
export { StalledDirs } from './disks/stalled-dirs.ts'
