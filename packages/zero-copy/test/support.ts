import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  Prng,
  readRegions,
  withOpenRegions,
  emptyBytes,
  isBytes,
  unlimitedCapacity,
} from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { LogDirectory } from '@trimaran/log'
import { defaultLogConfig } from '@trimaran/log/testing'
import { expect, onTestFinished } from 'vitest'
import { topicId, topicName } from '@trimaran/test-support/log/fixtures'
import { encodeBatch } from '../../protocol/src/index.ts'
import { NodeDisk } from '../../storage/src/node-disk.ts'
import { PrefixCopier } from '../../storage/src/write-behind/prefix-copier.ts'
import { WriteBehindDisk } from '../../storage/src/write-behind/write-behind-disk.ts'
import { loadSystemCalls } from '../src/index.ts'
import { verifyRange } from '../src/verify-job.ts'

export const KiB = 1024
export const MiB = 1024 * KiB
export const windowMs = 60_000

const readCached = process.platform === 'linux' ? loadSystemCalls().readCached : () => null

/** Bit rot does not change the modification time. */
const modifiedAtMs = async () => 0

export function flipBit(path, position) {
  const bytes = readFileSync(path)
  bytes[Math.floor(position)] ^= 1
  writeFileSync(path, bytes, { flag: 'r+' })
}

/** Opens a log on real files, without a tail cache and with a virtual clock. */
export function openLog(overrides = {}, port = {}, openFileCountMax = 512) {
  const root = mkdtempSync(join(tmpdir(), 'trimaran-zero-copy-'))
  const [failures, verified, errors] = [[], [], []]
  const nodeDisk = new NodeDisk(root)
  const space = { ...unlimitedCapacity }
  const pendingIo = new Set()
  const begin = kind => [...pendingIo.add({ kind })].at(-1)
  const disk = new WriteBehindDisk({
    hungDisk: { begin, end: operation => pendingIo.delete(operation) },
    disk: nodeDisk,
    openFileCountMax,
    root,
    failed: error => failures.push(error),
    copier: new PrefixCopier(nodeDisk),
  })
  const clock = new SimClock()
  const config = { ...defaultLogConfig, maxMessageBytes: 64 * MiB, ...overrides }
  const verify = async range => {
    verified.push(range.lengthBytes)
    return verifyRange.run({ data: range, bytes: [] }).data
  }
  const directory = LogDirectory.open({
    disk,
    clock,
    directory: root,
    random: new Prng(1),
    logEvent: (level, _phrase, fields) => level === 'error' && errors.push(fields.err?.message),
    configFor: () => config,
    diskCapacity: space,
    openFileCountMax,
    tailBytesMax: 0,
    zeroCopy: {
      verifyIntervalMs: windowMs,
      isAvailable: () => true,
      verify,
      readCached,
      modifiedAtMs,
      ...port,
    },
  })
  disk.startWriteBehind()
  const log = directory.create({ topicId, topicName, partition: 0, config })
  onTestFinished(async () => {
    await directory.close({ brokerEpoch: 1 })
    await disk.settled()
    rmSync(root, { recursive: true })
    expect(failures).toEqual([])
  })
  let appendCount = 0
  return {
    log,
    directory,
    disk,
    space,
    clock,
    verified,
    errors,
    pendingIo,
    path: join(log.directory, `${'0'.repeat(20)}.log`),
    /** Appends batches of one record. All have the same key and different values. */
    async fill(count, valueBytes = 50 * KiB) {
      for (let at = 0; at < count; at++) {
        const value = Buffer.alloc(valueBytes, `${appendCount++},`)
        const records = [{ key: Buffer.from('key'), value, timestampMs: clock.wallMs() }]
        expect(log.appendAsLeader(encodeBatch({ records }), 0).kind).toBe('appended')
      }
      await disk.settled()
    },
    fetch: (offset, limits = {}) =>
      log
        .fetchAsync(offset, {
          maxBytes: 64 * MiB,
          endOffset: log.logEndOffset,
          minOneBatch: true,
          reader: 'readUncommitted',
          allowsRegion: true,
          usesVerificationWindow: true,
          ...limits,
        })
        .then(separateRegion),
  }
}

/** Lets a test assert which of the two forms the records have. */
const separateRegion = fetched =>
  isBytes(fetched.records) ? fetched : { ...fetched, records: emptyBytes, region: fetched.records }

export const readParts = async parts => Buffer.concat(await withOpenRegions(parts, readRegions))

/** Returns the server's end of a connection whose client reads nothing before `receive`. */
export async function socketPair() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect(server.address().port, '127.0.0.1').pause()
  const [socket] = await once(server, 'connection')
  server.close()
  for (const end of [client, socket]) {
    end.on('error', () => {})
    onTestFinished(() => void end.destroy())
  }
  return { socket, client, receive: async () => Buffer.concat(await client.toArray()) }
}
