import { parseOverrides } from '@trimaran/common/tool'

interface StartOptions {
  readonly config?: string
  readonly override: readonly string[]
  readonly addScram?: readonly string[]
  readonly check?: boolean
}

/** Runs one node in this process until it receives a shutdown signal. */
export async function start(options: StartOptions): Promise<void> {
  if (options.check === true) return (await import('./start-check.ts')).checkStart(options)
  const overrides = Object.fromEntries(parseOverrides(options.override))
  const { runNode } = await import('@trimaran/server/run-node')
  await runNode({
    configFile: options.config ?? null,
    overrides,
    addScram: options.addScram,
    environment: process.env,
  })
}
