/** Multiple log directories. The built package loads this on first use. */
export { connectLogDirs } from './jbod.ts'
export { DirectoryRequestQuotas } from './leader/directory-request-quotas.ts'
export { StalledDirs } from './stalled-dirs.ts'
