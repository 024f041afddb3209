import { spawn } from 'node:child_process'
import fs, { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { nodeDirectory, readPid, writePid } from '../src/processes/state.ts'

// Make every command line empty, as the kernel reports it while a program is being loaded.
const { readFileSync } = fs
vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) =>
  String(path).endsWith('/cmdline') ? '' : readFileSync(path, options),
)
syncBuiltinESMExports()

test.runIf(existsSync('/proc'))(
  'a process without a command line is a node if it was just spawned, and not if it is foreign or dead',
  () => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-pid-'))
    const child = spawn('sleep', ['60'], { stdio: 'ignore' })
    onTestFinished(() => {
      child.kill('SIGKILL')
      rmSync(directory, { recursive: true })
    })
    mkdirSync(nodeDirectory(directory, 1), { recursive: true })
    writePid(directory, 1, process.ppid)
    expect(readPid(directory, 1)).toBe(null)
    writePid(directory, 1, child.pid ?? -1)
    expect(readPid(directory, 1)).toBe(child.pid)
    child.kill('SIGKILL')
    // Block the event loop so that the child is not reaped and stays a zombie.
    const deadlineMs = performance.now() + 4_000
    while (readPid(directory, 1) !== null && performance.now() < deadlineMs);
    expect(readPid(directory, 1)).toBe(null)
  },
)
