// Preload that gives a process the platform name and the signals of Windows.
const { kill, platform } = process

process.kill = (pid, name) => {
  if (name === 'SIGCONT' || name === 'SIGSTOP') throw new TypeError(`Unknown signal: ${name}`)
  return kill(pid, name === 'SIGTERM' ? 'SIGKILL' : name)
}
// Only `isWindows` of the local-cluster package sees Windows, so that native modules still load.
Object.defineProperty(process, 'platform', {
  get: () => (new Error().stack.split('\n')[2].includes('isWindows') ? 'win32' : platform),
})
