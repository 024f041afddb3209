import type * as fs from 'node:fs'

/** The synchronous calls that a node makes on a log directory. `node:fs` implements them. */
export type BlockingFs = Pick<
  typeof fs,
  | 'closeSync'
  | 'existsSync'
  | 'fdatasyncSync'
  | 'fsyncSync'
  | 'ftruncateSync'
  | 'mkdirSync'
  | 'openSync'
  | 'renameSync'
  | 'truncateSync'
  | 'unlinkSync'
> & {
  fstatSync(fd: number): FileStatus
  statSync(path: string): FileStatus
  statfsSync(path: string): Pick<fs.StatsFs, 'type'>
  readdirSync(path: string): string[]
  realpathSync(path: string): string
  readFileSync(path: string): Buffer
  readSync(fd: number, into: Uint8Array, offset: number, length: number, position: number): number
  writevSync(fd: number, parts: readonly Uint8Array[], position: number): number
}

type FileStatus = Pick<fs.Stats, 'size' | 'dev' | 'ino' | 'birthtimeMs' | 'mtimeMs'>
