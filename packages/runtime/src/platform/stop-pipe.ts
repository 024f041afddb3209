/**
 * Requests a controlled shutdown on Windows, where SIGTERM terminates a process immediately. The
 * node listens on a named pipe, and any data on it is the request. By default, Windows lets only a
 * pipe's creator and administrators write to it, so the users who may stop a node are those who may
 * terminate it.
 */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { raiseSigterm } from './interrupts.ts'

/** The ID is random, so that no other user can create the pipe first. */
const pipePath = (pid: number, id: string): string => `\\\\.\\pipe\\trimaran-${pid}-${id}`

/** Makes this process handle a stop request like SIGTERM. */
export async function listenForStop(pipeIdFile: string): Promise<void> {
  const id = crypto.randomUUID()
  const server = createServer(socket => {
    // A failed connection is not a request, and must not stop the node.
    socket.on('error', error => process.stderr.write(`warning: stop pipe: ${error.message}\n`))
    socket.unref().once('data', () => {
      socket.destroy()
      // The node has opened nothing before it installs its handler.
      raiseSigterm()
    })
  })
  await once(server.listen(pipePath(process.pid, id)).unref(), 'listening')
  writeFileSync(pipeIdFile, id, { mode: 0o600 })
}

/** Resolves with false if the node has no pipe, because it has just started or is too old. */
export async function sendStop(pid: number, pipeIdFile: string): Promise<boolean> {
  try {
    const id = readFileSync(pipeIdFile, 'utf8')
    if (!/^[\da-f-]{36}$/.test(id)) return false
    const socket = connect(pipePath(pid, id))
    await once(socket, 'connect')
    // The caller limits the wait for the exit, so a hung node must not block this function.
    socket.on('error', error => process.stderr.write(`warning: stop pipe: ${error.message}\n`))
    socket.unref().resume().write('stop')
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}
