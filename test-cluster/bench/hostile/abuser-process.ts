import { fork } from 'node:child_process'
import { join } from 'node:path'
import type { AbuseReport } from './abuse.ts'
import type { Order, AbuserMessage } from './abuser.ts'

export interface Abuser {
  /** Stops the abuse. Resolves with its report once the process has exited. */
  stop(): Promise<{ readonly told: AbuseReport; readonly cpuMs: number }>
  kill(): void
}

/** Resolves when the abuse has started. */
export async function startAbuser(order: Order): Promise<Abuser> {
  const child = fork(join(import.meta.dirname, 'abuser.ts'), [], { execArgv: [] })
  const wordOf = (): Promise<AbuserMessage> =>
    new Promise((settle, fail) => {
      child.once('message', word => settle(word as AbuserMessage))
      child.once('exit', code =>
        fail(new Error(`the hostile client exited with code ${String(code)}`)),
      )
      child.once('error', fail)
    })
  const next = async <K extends AbuserMessage['kind']>(
    kind: K,
  ): Promise<Extract<AbuserMessage, { kind: K }>> => {
    const word = await wordOf()
    if (word.kind === kind) return word as Extract<AbuserMessage, { kind: K }>
    child.kill('SIGKILL')
    throw new Error(
      `${order.abuse}: ${word.kind === 'failed' ? word.why : `expected "${kind}", got "${word.kind}"`}`,
    )
  }
  const begun = next('begun')
  child.send(order)
  await begun
  const ended = next('ended')
  // The abuser may fail long before `stop` is called.
  ended.catch(() => null)
  return {
    async stop() {
      const gone = new Promise<void>(settle => child.once('exit', () => settle()))
      child.send('stop')
      const { told, cpuMs } = await ended
      await gone
      return { told, cpuMs }
    },
    kill: () => void child.kill('SIGKILL'),
  }
}
