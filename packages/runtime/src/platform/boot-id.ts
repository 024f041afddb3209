/**
 * Identifies the current boot. A node that restarts with the same boot ID trusts its unsynced
 * writes, so an ID must never repeat after a reboot. A missing ID, or one that changes without a
 * reboot, only makes the node assume a power loss.
 */
import * as fs from 'node:fs'
import { errorCodeOf, isWindows, windowsDirectory } from './system.ts'

/** Both programs respond within milliseconds on an idle machine. */
const queryTimeoutMs = 5_000
/** Longer than the jitter between the clock and the uptime, and shorter than any reboot. */
const bootTimeResolutionMs = 4_000
const bootCounterKey = String.raw`HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Memory Management\PrefetchParameters`

interface Boot {
  readonly id: string
  /** If set, the ID applies only to the files on this device. */
  readonly device?: number
}

let queriedBoot: Boot | null | undefined

/** Returns null if unknown. Outside Linux, the first call blocks while it runs a program. */
export function currentBoot(): Boot | null {
  const id = isWindows() ? null : linuxBootId()
  if (id !== null) return { id }
  if (queriedBoot === undefined) queriedBoot = queryBoot()
  return queriedBoot
}

/**
 * Identifies the machine that this process would lose power with, or returns null if it is unknown.
 * Two processes can compute different boot times on Windows, so the host name is used there.
 */
export function currentMachineId(): string | null {
  if (isWindows()) return process.getBuiltinModule('node:os').hostname()
  return currentBoot()?.id ?? null
}

/** A container shares this ID with its host. */
function linuxBootId(): string | null {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim() || null
  } catch {
    return null
  }
}

/**
 * Only the system volume is known to stay mounted until the next boot. Another volume can be
 * unplugged, which loses its unsynced writes, and return with the same device and inode numbers.
 */
function queryBoot(): Boot | null {
  const id = isWindows() ? windowsBootId() : macBootId()
  if (id === null) return null
  try {
    // On macOS, / is a read-only snapshot, and /var is on the volume of the home directories.
    const device = fs.statSync(isWindows() ? windowsDirectory() : '/var').dev
    // Some libuv versions report 0 for every volume on Windows.
    return device === 0 ? null : { id, device }
  } catch (error) {
    if (errorCodeOf(error) === undefined) throw error
    return null
  }
}

function macBootId(): string | null {
  const PATH = `${process.env['PATH'] || '/usr/bin'}:/usr/sbin`
  const output = query('sysctl', ['-n', 'kern.bootsessionuuid'], { PATH })
  return /^[\da-f-]{36}$/i.test(output) && /[^0-]/.test(output) ? output : null
}

/**
 * Windows has no random boot ID. Its boot counter repeats if the disk is restored, and the boot
 * time could repeat if the clock is reset, so the ID consists of both.
 */
function windowsBootId(): string | null {
  const reg = `${windowsDirectory()}\\System32\\reg.exe`
  const output = query(reg, ['query', bootCounterKey, '/v', 'BootId'])
  const counter = /\bBootId\s+REG_DWORD\s+(0x[\da-f]+)/i.exec(output)?.[1]
  if (counter === undefined) return null
  const bootTimeMs = Date.now() - process.getBuiltinModule('node:os').uptime() * 1000
  return `${counter}-${Math.floor(bootTimeMs / bootTimeResolutionMs)}`
}

/** Returns an empty string if the program fails. */
function query(program: string, args: readonly string[], variables = {}): string {
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  const { status, stdout } = spawnSync(program, args, {
    encoding: 'utf8',
    env: { ...process.env, ...variables },
    timeout: queryTimeoutMs,
    windowsHide: true,
  })
  return status === 0 ? stdout.trim() : ''
}
