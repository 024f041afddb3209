import {
  closeSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'

/** Flips one bit. `at` counts from the end if negative. */
export function flipBit(path: string, at: number, bit = 0): void {
  const size = statSync(path).size
  const position = at < 0 ? size + at : at
  const fd = openSync(path, 'r+')
  const byte = Buffer.alloc(1)
  readSync(fd, byte, 0, 1, position)
  byte[0] = (byte[0] as number) ^ (1 << bit)
  writeSync(fd, byte, 0, 1, position)
  closeSync(fd)
}

export function append(path: string, bytes: Uint8Array): void {
  const fd = openSync(path, 'a')
  writeSync(fd, bytes)
  closeSync(fd)
}

export function cut(path: string, count: number): void {
  truncateSync(path, Math.max(0, statSync(path).size - count))
}

/** Returns the files of a directory that have this suffix, in order. */
export const listFiles = (directory: string, suffix: string): string[] =>
  readdirSync(directory)
    .filter(name => name.endsWith(suffix))
    .sort()
    .map(name => join(directory, name))

export const activeSegment = (dataDirectory: string, topic: string, partition: number): string =>
  listFiles(join(dataDirectory, `${topic}-${partition}`), '.log').at(-1) as string
