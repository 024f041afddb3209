import {
  must,
  Prng,
  runToCompletion,
  type DiskCalls,
  type ServingDisk,
  type ServingFile,
  writeThrough,
} from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { LogDirectory } from '@trimaran/log'
import { defaultLogConfig, SimDisk } from '@trimaran/log/testing'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, test, vi } from 'vitest'
import { collectGarbage } from '../../runtime/src/heap-memory.ts'
import { KeyedQueue } from '../src/write-behind/keyed-queue.ts'
import { WriteBehindDisk } from '../src/write-behind/write-behind-disk.ts'

const root = 'logs'
const directories = ['logs/a-0', 'logs/b-0', 'logs/c-0']

/** A disk whose operations complete under test control, in an order determined by the seed. */
function slowDisk(seed: number, groupsWrites = false) {
  const random = new Prng(seed)
  const waiting: (() => void)[] = []
  const wait = (complete: () => void): void => void waiting.push(complete)
  const afterIteration = groupsWrites ? wait : undefined
  const disk = new SimDisk({ random, afterSync: wait, afterWork: wait, afterIteration })
  const failures: unknown[] = []
  const late = new WriteBehindDisk({ disk, root, failed: error => failures.push(error) })
  const completeOne = async (): Promise<boolean> => {
    const [next] = waiting.splice(random.between(0, Math.max(0, waiting.length - 1)), 1)
    next?.()
    await new Promise(resolve => setImmediate(resolve))
    return waiting.length > 0
  }
  return { random, disk, late, failures, completeOne, waiting }
}

function contentOf(disk: DiskCalls): Record<string, string> {
  const content: Record<string, string> = {}
  const visit = (directory: string): void => {
    for (const name of disk.list(directory)) {
      const path = `${directory}/${name}`
      if (disk.list(path).length > 0) visit(path)
      else if (name.includes('.')) content[path] = Buffer.from(disk.readFile(path)).toString()
    }
  }
  visit(root)
  return content
}

/** One step of what logs do, the same on both disks. */
function step(
  random: Prng,
  disks: readonly ServingDisk[],
  open: Map<string, ServingFile[]>,
  changed = (): void => {},
): void {
  const directory = directories[random.between(0, 2)] ?? ''
  const path = `${directory}/${random.between(0, 2)}.log`
  const other = `${directory}/${random.between(0, 2)}.log`
  const text = Buffer.from(String(random.between(0, 99_999)))
  const kind = random.between(0, 12)
  const isThere = disks[0]?.exists(path) === true
  const each = (work: (disk: ServingDisk) => void): void => {
    disks.forEach(disk => work(disk))
    changed()
  }
  if (kind < 5) {
    const files = open.get(path)
    if (files === undefined) {
      open.set(
        path,
        disks.map(disk => disk.open(path, { create: true })),
      )
    } else for (const file of files) file.append([Buffer.from(text), Buffer.from('.')])
  } else if (kind === 5 && open.has(path)) {
    const sizeBytes = random.between(0, open.get(path)?.[0]?.sizeBytes ?? 0)
    for (const file of open.get(path) ?? []) file.truncate(sizeBytes)
  } else if (kind === 6) {
    for (const file of open.get(path) ?? []) file.close()
    open.delete(path)
  } else if (kind === 7 && isThere && path !== other && !open.has(path) && !open.has(other)) {
    each(disk => disk.rename(path, other))
  } else if (kind === 8 && isThere && !open.has(path)) each(disk => disk.removeFile(path))
  else if (kind === 9) each(disk => disk.replaceFile(`${directory}/epochs.txt`, text))
  else if (kind === 12 && disks[0]?.exists(`${directory}/epochs.txt`) === true) {
    // Renames the file twice in a row, perhaps before its content is written, as happens to retired
    // segments.
    each(disk => disk.rename(`${directory}/epochs.txt`, `${directory}/old.txt`))
    each(disk => disk.rename(`${directory}/old.txt`, `${directory}/${text}.txt`))
    const [late, plain] = disks.map(disk => disk.open(`${directory}/${text}.txt`))
    for (const file of [late, plain]) {
      file?.append([Buffer.from('+')])
      file?.close()
    }
  } else if (kind === 10) each(disk => disk.replaceFile(`${root}/checkpoint.txt`, text))
  else if (kind === 11 && [...open.keys()].every(name => !name.startsWith(directory))) {
    const retired = `${directory}-${text}delete`
    each(disk => {
      disk.rename(directory, retired)
      disk.makeDirectory(directory)
    })
  }
}

describe('a write-behind disk', () => {
  test.each(Array.from({ length: 90 }, (_, seed) => seed))(
    'makes changes visible immediately, and eventually writes them all (seed %i)',
    async seed => {
      const { random, disk, late, failures, completeOne } = slowDisk(seed, seed >= 60)
      const plain = new SimDisk({ random: new Prng(seed) })
      const disks = [late, writeThrough(plain)]
      for (const directory of directories) for (const each of disks) each.makeDirectory(directory)
      late.startWriteBehind()
      const open = new Map<string, ServingFile[]>()
      const reads: Promise<void>[] = []
      for (let steps = 0; steps < 120; steps++) {
        disk.offEventLoop(() => step(random, disks, open))
        for (const [one, two] of open.values()) {
          const from = random.between(0, two?.sizeBytes ?? 0)
          expect(disk.offEventLoop(() => one?.read(from, 7))).toEqual(two?.read(from, 7))
        }
        const content = contentOf(plain)
        expect(disk.offEventLoop(() => contentOf(late))).toEqual(content)
        for (const [path, text] of steps % 10 === 0 ? Object.entries(content) : []) {
          const read = late.readFileAsync(path)
          reads.push(read.then(bytes => expect(Buffer.from(bytes).toString()).toBe(text)))
        }
        if (random.between(0, 1) === 0) await completeOne()
      }
      let isSettled = false
      void late.settled().then(() => (isSettled = true))
      while (!isSettled) await completeOne()
      await Promise.all(reads)
      expect(failures).toEqual([])
      expect(disk.offEventLoop(() => contentOf(disk))).toEqual(contentOf(plain))
    },
  )

  test('a process that dies leaves each directory as it was a moment earlier', async () => {
    for (let seed = 0; seed < 60; seed++) {
      const { random, disk, late, completeOne } = slowDisk(seed, seed >= 40)
      // This test compares whole appends.
      if (disk.groupWriter) disk.groupWriter.hasShortWrites = false
      for (const directory of directories) late.makeDirectory(directory)
      late.startWriteBehind()
      const open = new Map<string, ServingFile[]>()
      const seen = new Map(directories.map(directory => [directory, new Set<string>()]))
      const look = (of: DiskCalls, directory: string): string =>
        JSON.stringify(
          Object.entries(disk.offEventLoop(() => contentOf(of))).filter(([path]) =>
            path.startsWith(`${directory}/`),
          ),
        )
      const note = (): void => {
        for (const directory of directories) seen.get(directory)?.add(look(late, directory))
      }
      for (let steps = 0; steps < 60; steps++) {
        note()
        disk.offEventLoop(() => step(random, [late], open, note))
        if (random.between(0, 1) === 0) await completeOne()
      }
      note()
      disk.crash('process')
      for (const directory of directories)
        expect(seen.get(directory)).toContain(look(disk, directory))
    }
  })

  test('a directory that is being moved away holds nothing any more', () => {
    const { disk, late } = slowDisk(1)
    disk.makeDirectory('logs/a-0')
    disk.open('logs/a-0/0.log', { create: true }).close()
    late.startWriteBehind()
    // This keeps the disk busy, so that the directory moves later.
    late.queueDirectorySync('logs/a-0')
    late.rename('logs/a-0', 'logs/a-0-delete')
    expect(late.exists('logs/a-0/0.log')).toBe(false)
    expect(late.list('logs/a-0')).toEqual([])
    expect(late.exists('logs/a-0-delete/0.log')).toBe(true)
    expect(() => late.rename('logs/a-0/0.log', 'logs/other')).toThrow('no such file or directory')
  })

  test('appends during a write join the next write, and are reported as written after it', async () => {
    const { disk, late, waiting, completeOne } = slowDisk(1)
    late.makeDirectory(root)
    late.startWriteBehind()
    const file = late.open(`${root}/a-0`, { create: true })
    const appends: string[] = []
    disk.fault = (operation, path) => {
      if (operation === 'append') appends.push(path)
      return null
    }
    for (const text of ['a', 'b', 'c', 'd']) file.append([Buffer.from(text)])
    const { written } = file
    let isWritten = false
    void written?.then(() => (isWritten = true))
    while (waiting.length > 0) {
      expect(isWritten).toBe(false)
      await completeOne()
    }
    expect(isWritten).toBe(true)
    expect(file.written).toBeNull()
    expect(Buffer.from(disk.content(`${root}/a-0`)).toString()).toBe('abcd')
  })

  test('after a failure nothing is reported as written, and nothing more is done', async () => {
    const { disk, late, failures, completeOne } = slowDisk(2)
    late.makeDirectory(root)
    late.startWriteBehind()
    const file = late.open(`${root}/a`, { create: true })
    disk.fault = operation => (operation === 'append' ? 'DISK_FULL' : null)
    file.append([Buffer.from('x')])
    let isWritten = false
    void file.written?.then(() => (isWritten = true))
    late.replaceFile(`${root}/a`, Buffer.from('y'))
    while (await completeOne());
    expect(failures).toMatchObject([{ code: 'DISK_FULL' }])
    expect(isWritten).toBe(false)
    expect(disk.content(`${root}/a`)).toHaveLength(0)
    await late.settled()
  })
})

describe('checkpoints on a write-behind disk', () => {
  const config = { ...defaultLogConfig, cleanupCompact: true }
  const identity = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', topicName: 'a', partition: 0 }
  const records = [{ timestampMs: 1, key: Buffer.from('key'), value: Buffer.from('value') }]
  const open = (disk: ServingDisk, clock = new SimClock()) =>
    LogDirectory.open({
      random: new Prng(1),
      disk,
      directory: root,
      clock,
      configFor: () => config,
      logEvent: () => {},
    })

  test('new logs are listed durably before their first write, and share the syncs', async () => {
    for (const writtenCount of [1, 2, 20, 40]) {
      const { disk, late, completeOne } = slowDisk(writtenCount)
      const clock = new SimClock()
      const logs = open(late, clock)
      logs.trackFirstWrites()
      const inventory = late.open('logs/.trimaran_logs')
      late.startWriteBehind()
      // A busy inventory would be overtaken by a log that does not wait for it.
      for (let count = 0; count < 50; count++) inventory.queueSync()
      const syncs = vi.spyOn(late, 'queueSync')
      const all = Array.from({ length: 40 }, (_, partition) =>
        logs.create({ ...identity, partition, config }),
      )
      for (const log of all) log.appendAsLeader(encodeBatch({ records }), 0)
      const written = () => all.filter(log => log.writtenEndOffset > 0)
      while (written().length < writtenCount) {
        await completeOne()
        clock.advance(0)
      }
      expect(syncs.mock.calls.length).toBeLessThanOrEqual(2)
      disk.crash('lose-all')
      const after = open(writeThrough(disk))
      const isKnownEmpty = ({ partition }) =>
        after.isKnownEmpty(
          after.log(identity.topicId, partition) ??
            after.create({ ...identity, partition, config }),
        )
      expect(written().some(isKnownEmpty)).toBe(false)
      expect(isKnownEmpty({ partition: 40 })).toBe(true)
    }
  })

  test('a new log does not reach the disk while a checkpoint still refers to the previous log of that name', async () => {
    for (let seed = 0; seed < 10; seed++) {
      const { disk, late, completeOne } = slowDisk(seed)
      const logs = open(late)
      logs.create({ ...identity, config }).appendAsLeader(encodeBatch({ records }), 0)
      logs.setHighWatermark({ ...identity, offset: 1 })
      runToCompletion(logs.checkpointHighWatermarksInSteps())
      late.startWriteBehind()
      // The next checkpoint waits for this work in another directory.
      late.makeDirectory('logs/b-0')
      for (let count = 0; count < 20; count++) late.queueDirectorySync('logs/b-0')
      logs.delete(identity.topicId, 0)
      runToCompletion(logs.checkpointHighWatermarksInSteps())
      const log = logs.create({ ...identity, config })
      log.appendAsLeader(encodeBatch({ records }), 0)
      while (log.writtenEndOffset === 0) await completeOne()
      disk.crash('process')
      expect(open(writeThrough(disk)).highWatermark('a', 0)).toBe(0)
    }
  })

  test.each(['delete', 'quarantine'] as const)(
    'a directory that %s removes is not reported missing after a kill',
    async remove => {
      for (let seed = 0; seed < 10; seed++) {
        const { disk, late, completeOne } = slowDisk(seed)
        const logs = open(late)
        logs.create({ ...identity, config }).appendAsLeader(encodeBatch({ records }), 0)
        const inventory = late.open('logs/.trimaran_logs')
        late.startWriteBehind()
        // This keeps the inventory busy, so that its entry is written late.
        for (let count = 0; count < 20; count++) inventory.queueSync()
        logs[remove](identity.topicId, 0)
        while (disk.exists('logs/a-0')) await completeOne()
        disk.crash('process')
        expect([...open(writeThrough(disk)).losses()]).toEqual([])
      }
    },
  )

  test('a log that is reset reports its new start only once that would survive a kill', async () => {
    for (let seed = 0; seed < 10; seed++) {
      const { disk, late, completeOne } = slowDisk(seed)
      const log = open(late).create({ ...identity, config })
      log.appendAsLeader(encodeBatch({ records }), 0)
      late.startWriteBehind()
      log.truncateFullyAndStartAt(42)
      while (log.writtenEndOffset < 42) await completeOne()
      disk.crash('process')
      expect(open(writeThrough(disk)).log(identity.topicId, 0).logEndOffset).toBe(42)
    }
  })

  test('none reaches the disk before the compaction that it vouches for', async () => {
    for (let seed = 0; seed < 10; seed++) {
      const { disk, late, completeOne } = slowDisk(seed)
      const logs = open(late)
      late.startWriteBehind()
      const log = logs.create({ ...identity, config })
      for (let count = 0; count < 3; count++) log.appendAsLeader(encodeBatch({ records }), 0)
      log.roll()
      const pass = must(log.startCompaction(3, 2), 'there is something to compact')
      while (pass.step());
      logs.checkpointRecoveryPoints()
      while (!disk.exists(`${root}/cleaner-offset-checkpoint`)) await completeOne()
      // Recovery treats a short segment below the checkpoint as compacted, not as truncated.
      disk.crash('process')
      const recovered = open(writeThrough(disk)).log(identity.topicId, 0)
      expect(recovered?.logEndOffset).toBe(3)
      expect(recovered?.sizeBytes).toBe(log.sizeBytes)
    }
  })
})

test('nothing keeps the unfinished work of a failed disk in memory', async () => {
  const unfinished = new WeakRef(
    new KeyedQueue(() => {}).run(['a'], () => Promise.reject(new Error('the disk is full'))),
  )
  await collectGarbage('regular')
  expect(unfinished.deref()).toBeUndefined()
})

test("a file's modification time is read after the rename that gives it its name", async () => {
  const { disk, late, completeOne } = slowDisk(1)
  late.makeDirectory('logs/a-0')
  late.replaceFile('logs/a-0/old.log', new Uint8Array(1))
  Object.assign(disk, {
    modifiedAtMsAsync: (path: string) => Promise.resolve(disk.exists(path) ? 7 : null),
  })
  late.startWriteBehind()
  late.replaceFile('logs/a-0/earlier.log', new Uint8Array(1))
  late.rename('logs/a-0/old.log', 'logs/a-0/new.log')
  const modifiedAtMs = late.modifiedAtMsAsync('logs/a-0/new.log')
  while (await completeOne());
  expect(await modifiedAtMs).toBe(7)
})

test('a kill while a quarantined log is recreated is not a loss of synced records', async () => {
  const config = defaultLogConfig
  const identity = { topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', topicName: 'a', partition: 0, config }
  const batch = () => encodeBatch({ records: [{ key: null, value: null, timestampMs: 1 }] })
  for (let seed = 1; seed <= 30; seed++) {
    const { disk, late, random, completeOne } = slowDisk(seed)
    const clock = new SimClock()
    const options = { directory: root, clock, random, logEvent: () => {}, configFor: () => config }
    const logs = LogDirectory.open({ ...options, disk: late })
    late.startWriteBehind()
    logs.beginIncarnation(1)
    const log = logs.create(identity)
    for (let count = 0; count < 2; count++) log.appendAsLeader(batch(), 0)
    void log.flush().then(() => logs.checkpointRecoveryPoints())
    while (await completeOne());
    logs.quarantine(identity.topicId, 0)
    while (await completeOne());
    logs.create(identity).appendAsLeader(batch(), 1)
    while (await completeOne()) {
      const restarted = LogDirectory.open({ ...options, disk: writeThrough(disk.clone()) })
      expect([...restarted.losses()].filter(loss => !loss.isUnsyncedTailLoss)).toEqual([])
    }
  }
})
