/** The abusive client process. It starts on its parent's message and reports when it is stopped. */
import { enableCompileCache } from 'node:module'
import type { Start, Target, AbuseReport } from './abuse.ts'

enableCompileCache()

export type AbuseName = keyof typeof starts
export interface Order {
  readonly abuse: AbuseName
  readonly target: Omit<Target, 'layout'>
}
/** The abuser sends `begun`, and later its report when it is stopped. */
export type AbuserMessage =
  | { readonly kind: 'begun' }
  | { readonly kind: 'ended'; readonly told: AbuseReport; readonly cpuMs: number }
  | { readonly kind: 'failed'; readonly why: string }

const starts = {
  'never-reads': async () => (await import('./never-reads.ts')).neverReads,
  'stops-reading': async () => (await import('./stops-reading.ts')).stopsReading,
  'one-byte': async () => (await import('./one-byte.ts')).oneByte,
  'lone-records': async () => (await import('./lone-records.ts')).loneRecords,
  'huge-fetch': async () => (await import('./huge-fetch.ts')).hugeFetch,
  'many-partitions': async () => (await import('./many-partitions.ts')).manyPartitions,
} satisfies Record<string, () => Promise<Start>>

const say = (word: AbuserMessage): void => void process.send?.(word)

async function layoutOfTarget({ addresses, topic }: Omit<Target, 'layout'>) {
  const { layoutOf, withConnection } = await import('../client.ts')
  return withConnection(addresses, async connection => {
    return await layoutOf(connection, topic)
  })
}

async function abuse({ abuse: name, target }: Order): Promise<void> {
  const start = await starts[name]()
  const stopped = new Promise<unknown>(settle => process.once('message', settle))
  const attack = await start({ ...target, layout: await layoutOfTarget(target) })
  say({ kind: 'begun' })
  await stopped
  const told = attack.emit()
  const { user, system } = process.cpuUsage()
  await attack.stop()
  say({ kind: 'ended', told, cpuMs: (user + system) / 1_000 })
  process.disconnect()
}

process.once('disconnect', () => process.exit())
process.once('message', (order: Order) => {
  abuse(order).catch((error: unknown) => say({ kind: 'failed', why: (error as Error).message }))
})
