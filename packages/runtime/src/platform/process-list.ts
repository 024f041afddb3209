/** Lists the running processes through /proc, `ps` or WMI. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { hasProc, isExiting, processFields, queryOptions, readProcFile } from './process-info.ts'
import { windowsDirectory } from './system.ts'

interface PosixProcess {
  readonly pid: number
  readonly parentPid: number
  readonly groupId: number
  /** Distinguishes processes with the same PID. */
  readonly startedAt: string
  /** Whether the process was started with this environment variable. */
  hasVariable(name: string): boolean
  /** The first word of the command line, without its directory. */
  readProgram(): string
}

export interface WindowsProcess {
  readonly pid: number
  readonly parentPid: number
  /** Unknown for the kernel's own processes, and under Wine. */
  readonly createdAtMs: number | undefined
}

const programOf = (commandLine: string): string =>
  basename(commandLine.replaceAll('\0', ' ').trim().split(' ', 1)[0] ?? '')

/** Omits zombies, which stay forever in a container without an init process. */
export async function listProcesses(): Promise<readonly PosixProcess[]> {
  if (hasProc()) return readdirSync('/proc').map(Number).filter(Number.isInteger).flatMap(readProc)
  const columns = ['pid', 'ppid', 'pgid', 'state', 'lstart', 'command']
  const withEnvironment = process.platform === 'darwin' ? '-xwwE' : 'xwwe'
  const output = await query('ps', [
    withEnvironment,
    ...columns.flatMap(name => ['-o', `${name}=`]),
  ])
  const rows = output.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^ZX ]\S* +(.*?:\d\d \d{4})([^\n]*)/gm)
  return Array.from(rows, ([, pid, parentPid, groupId, startedAt = '', command = '']) => ({
    pid: Number(pid),
    parentPid: Number(parentPid),
    groupId: Number(groupId),
    startedAt,
    hasVariable: name => command.includes(` ${name}=`),
    readProgram: () => programOf(command),
  }))
}

function readProc(pid: number): PosixProcess[] {
  const fields = processFields(pid)
  const [state = 'X', parentPid, groupId] = fields
  if (/^[ZX]/.test(state) && !isExiting(pid)) return []
  const hasVariable = (name: string): boolean =>
    `\0${readProcFile(pid, 'environ') ?? ''}`.includes(`\0${name}=`)
  const startedAt = fields[19] ?? ''
  const readProgram = (): string => programOf(readProcFile(pid, 'cmdline') ?? '')
  const ids = { pid, parentPid: Number(parentPid), groupId: Number(groupId) }
  return [{ ...ids, startedAt, hasVariable, readProgram }]
}

const vbScript = String.raw`
Function CreationDateOf(row)
  On Error Resume Next
  CreationDateOf = row.CreationDate
End Function
For Each row In GetObject("winmgmts:\\.\root\cimv2").ExecQuery("SELECT * FROM Win32_Process")
  WScript.Echo row.ProcessId & " " & row.ParentProcessId & " " & CreationDateOf(row)
Next
`
const powerShellScript = `Get-WmiObject Win32_Process | ForEach-Object { ($_.ProcessId, $_.ParentProcessId, $_.CreationDate) -join ' ' }`

/** Prefers VBScript, which is lighter than PowerShell, but can be disabled or uninstalled. */
export async function listWindowsProcesses(): Promise<readonly WindowsProcess[]> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-processes-'))
  try {
    const script = join(directory, 'list.vbs')
    writeFileSync(script, vbScript)
    return await queryWmi('cscript.exe', ['//Nologo', script])
  } catch {
    const program = 'WindowsPowerShell/v1.0/powershell.exe'
    return await queryWmi(program, ['-NoProfile', '-Command', powerShellScript])
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function queryWmi(program: string, args: readonly string[]): Promise<WindowsProcess[]> {
  const output = await query(join(windowsDirectory(), 'System32', program), args)
  const processes = parseWmiRows(output)
  // Both programs exit with code 0 after an error in the script.
  if (processes.some(({ pid }) => pid === process.pid)) return processes
  throw new Error(`neither cscript.exe nor PowerShell can list processes: ${output.slice(0, 200)}`)
}

/** A WMI date is a local time with its UTC offset in minutes, as in `20260131235959.123456+060`. */
export const parseWmiRows = (output: string): WindowsProcess[] =>
  Array.from(
    output.matchAll(/^(\d+) (\d+) (?:(\d{14}\.\d{3})\d{3}([+-]\d{3}))?/gm),
    ([, pid, parentPid, time, offsetMinutes]) => {
      const iso = time?.replace(/(....)(..)(..)(..)(..)(.*)/, '$1-$2-$3T$4:$5:$6Z')
      const createdAtMs =
        iso === undefined ? undefined : Date.parse(iso) - Number(offsetMinutes) * 60_000
      return { pid: Number(pid), parentPid: Number(parentPid), createdAtMs }
    },
  )

/** Allows for 4,000 processes with 32 KiB of arguments and environment each. */
const outputBytesMax = 128 * 1024 * 1024

/** Under Wine, a service that the query starts inherits its pipes, and keeps them open. */
const outputGraceMs = 2000

const query = (program: string, args: readonly string[]): Promise<string> =>
  new Promise((resolve, reject) => {
    const options = { ...queryOptions(), maxBuffer: outputBytesMax }
    const child = execFile(program, args, options, (error, stdout) => {
      if (error === null) resolve(stdout)
      else reject(new Error(`${program} cannot list processes: ${error.message}`))
    })
    child.stdin?.end()
    child.once('exit', () => {
      setTimeout(() => child.stdio.forEach(stream => stream?.destroy()), outputGraceMs).unref()
    })
  })
