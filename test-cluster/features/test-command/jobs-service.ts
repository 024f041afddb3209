/** Runs `service.ts`, appends its PID to the file PIDS, and listens on FIXED_PORT if it is set. */
import { once } from 'node:events'
import { appendFileSync } from 'node:fs'
import { createServer } from 'node:net'

const { PIDS: file = '', FIXED_PORT: port } = process.env
appendFileSync(file, `${process.pid}\n`)
if (port !== undefined) await once(createServer().listen(Number(port), '127.0.0.1'), 'listening')
await import('./service.ts')
