export { type DiskCheck, diskSuite } from './disk-suite.ts'
export { type DiskOperation, SimDisk, type SimDiskOptions } from './sim-disk.ts'
export { type CrashMode, crashModes } from './sim-inode.ts'
export { unwritten } from './unwritten.ts'
