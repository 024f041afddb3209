import { Running, until } from '../../../support/run.ts'
import type { TransactionalClient } from './client.ts'

const responseTimeoutMs = 90_000

/** Drives a client in another language, which responds to each JSON line with a JSON line. */
export function programClient(program: string, args: readonly string[]): TransactionalClient {
  const running = new Running(program, args)
  let requestCount = 0
  const request =
    (verb: string) =>
    async (command: object): Promise<string[]> => {
      const at = requestCount++
      await running.write(`${JSON.stringify({ do: verb, ...command })}\n`)
      const findResponse = (): string | undefined => {
        running.assertAlive()
        return running.stdout.split('\n').slice(0, -1)[at]
      }
      const line = await until(`${program} responds to "${verb}"`, findResponse, responseTimeoutMs)
      const { values, error } = JSON.parse(line) as { values: string[] | null; error?: string }
      if (error !== undefined) throw new Error(error)
      return values ?? []
    }
  return {
    begin: request('begin'),
    end: request('end'),
    copy: request('copy'),
    read: request('read'),
    close: () => running.kill(),
  }
}
