import { Running, until } from '../../../support/run.ts'
import type { TransactionalClient } from './client.ts'

const responseTimeoutMs = 90_000

/** Drives a client in another language, which responds to each JSON line with a JSON line. */
export function programClient(program: string, args: readonly string[]): TransactionalClient {
  const running = new Running(program, args)
  let askedCount = 0
  const ask =
    (verb: string) =>
    async (command: object): Promise<string[]> => {
      const at = askedCount++
      await running.write(`${JSON.stringify({ do: verb, ...command })}\n`)
      const findResponse = (): string | undefined => {
        running.assertAlive()
        return running.stdout.split('\n').slice(0, -1)[at]
      }
      const line = await until(`${program} answers "${verb}"`, findResponse, responseTimeoutMs)
      const { values, error } = JSON.parse(line) as { values: string[] | null; error?: string }
      if (error !== undefined) throw new Error(error)
      return values ?? []
    }
  return {
    begin: ask('begin'),
    end: ask('end'),
    copy: ask('copy'),
    read: ask('read'),
    close: () => running.kill(),
  }
}
