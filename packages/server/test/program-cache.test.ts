import { mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { ProgramCache } from '../src/program-cache.ts'
import { anyPorts, killNodes, NodeProcess } from './support/node-process.ts'
import { scratchDirectory } from './support/scratch.ts'

const scratch = scratchDirectory()
afterEach(killNodes)

const program = join(scratch, 'a program')
const programBytes = 600_000

/** Makes a `/proc` whose process runs `program` and one that was removed, and has a file of data mapped. */
function procWith({ dirtyKb = 0, writebackKb = 0 }): string {
  const directory = mkdtempSync(join(scratch, 'proc-'))
  const data = join(scratch, 'data')
  writeFileSync(program, Buffer.alloc(programBytes))
  writeFileSync(data, 'not a program')
  mkdirSync(join(directory, 'self'))
  writeFileSync(
    join(directory, 'self', 'maps'),
    `00300000-00400000 r-xp 00000000 fe:00 16      ${join(scratch, 'old')} (deleted)
00400000-00500000 r--p 00000000 fe:00 17      ${program}
00500000-00600000 r-xp 00100000 fe:00 17      ${program}
00600000-00700000 r-xp 00200000 fe:00 17      ${program}
00700000-00800000 r--s 00000000 fe:00 18      ${data}
7ffd1000-7ffd3000 r-xp 00000000 00:00 0       [vdso]
`,
  )
  writeFileSync(
    join(directory, 'meminfo'),
    `Cached:  9000000 kB\nDirty:  ${dirtyKb} kB\nWriteback:  ${writebackKb} kB\n`,
  )
  return directory
}

test('the program is read once in twenty seconds while the disk has a backlog', async () => {
  const cache = new ProgramCache(procWith({ dirtyKb: 20_000, writebackKb: 20_000 }))
  expect(await cache.look(0)).toBe(programBytes)
  expect(await cache.look(19_000)).toBe(0)
  expect(await cache.look(20_000)).toBe(programBytes)
})

test('a read that waits for the disk holds one thread, however long it takes', async () => {
  const cache = new ProgramCache(procWith({ dirtyKb: 40_000 }))
  expect(await Promise.all([cache.look(0), cache.look(60_000)])).toEqual([programBytes, 0])
})

test('nothing is read on a machine that writes little, or that does not tell', async () => {
  expect(await new ProgramCache(procWith({ dirtyKb: 5_000 })).look(0)).toBe(0)
  expect(await new ProgramCache(join(scratch, 'nowhere')).look(0)).toBe(0)
})

const numberIn = (path: string, name: string): number =>
  Number(new RegExp(`^${name}: +(\\d+)`, 'm').exec(readFileSync(path, 'utf8'))?.[1])

test.runIf(process.platform === 'linux')(
  "a node reads Node's executable when another process writes much",
  { timeout: 60_000 },
  async ({ skip }) => {
    const bytes = Buffer.alloc(64 * 1024 * 1024)
    // A file system may write a file back when it is replaced, so this one is changed in place.
    const write = (): void => writeFileSync(join(scratch, 'backlog'), bytes, { flag: 'r+' })
    writeFileSync(join(scratch, 'backlog'), '')
    write()
    skip(numberIn('/proc/meminfo', 'Dirty') < 32 * 1024, 'temporary files are not on a disk')
    const node = new NodeProcess({ ...anyPorts, 'log.dirs': join(scratch, 'node') })
    await node.logged('node started')
    const readBytes = (): number => {
      write()
      return numberIn(`/proc/${node.child.pid}/io`, 'rchar')
    }
    await expect
      .poll(readBytes, { interval: 1_000, timeout: 30_000 })
      .toBeGreaterThan(statSync(process.execPath).size)
  },
)
