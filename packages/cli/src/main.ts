import module from 'node:module'

// Enable the compile cache before importing anything else, so that later runs start faster. Deno
// does not have this function.
module.enableCompileCache?.()

const { raiseSigterm } = await import('@trimaran/runtime/platform/interrupts')

// The reader of stdout may close it early, as `| head -1` does. Treat that like SIGTERM and exit
// cleanly, without a stack trace.
process.stdout.once('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') {
    process.stderr.write(
      `error: Cannot write to standard output (${error.message}). The output is incomplete.\n`,
    )
    // A graceful shutdown could commit the offsets of records that were never written.
    process.exit(1)
  }
  process.stdout.on('error', () => {})
  raiseSigterm()
})
const { run } = await (process.argv[2] === 'start'
  ? import('./start-program.ts')
  : import('./program.ts'))
process.exitCode = await run(process.argv)
