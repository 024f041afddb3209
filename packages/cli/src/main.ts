import module from 'node:module'

// Enable the cache first: from its second start on, any command reads compiled code instead of sources.
// Deno has no such function.
module.enableCompileCache?.()

// The reader of stdout may close it early, as `| head -1` does. The command then ends as by SIGTERM, in order and
// without a stack trace.
process.stdout.once('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.stdout.on('error', () => {})
  process.kill(process.pid, 'SIGTERM')
})
const { run } = await import('./program.ts')
process.exitCode = await run(process.argv)
