/** `trimaran start --check`: reports whether a configuration would start, without starting it. */
import { printable } from '@trimaran/common/printable'
import { parseOverrides } from '@trimaran/common/tool'
import type { ServerConfig } from '@trimaran/config/server-config'
import { checkStartup } from '@trimaran/server/exposure/check'
import { loadNodeConfig } from '@trimaran/server/run-node'
import { printLine } from '@trimaran/terminal/output'

export interface ConfigOptions {
  readonly config?: string
  readonly override: readonly string[]
  readonly addScram?: readonly string[]
  readonly container?: boolean
}

/** Throws the error with which the node would stop. */
export async function checkStart(options: ConfigOptions): Promise<void> {
  const { config, settings } = await loadCheckedConfig(options)
  for (const line of await checkStartup(config, settings)) printLine(printable(line))
}

/** Loads the configuration as `start` does, or as the container image does if this is the image. */
export async function loadCheckedConfig(
  options: ConfigOptions,
): Promise<{ readonly config: ServerConfig; readonly settings: string }> {
  const environment = process.env
  const overrides = Object.fromEntries(parseOverrides(options.override))
  const sources = { configFile: options.config ?? null, overrides, addScram: options.addScram }
  if (options.container !== true && environment['TRIMARAN_CONTAINER'] !== 'true') {
    const config = loadNodeConfig({ ...sources, environment })
    return { config, settings: options.config ?? 'environment' }
  }
  const { preprocessEnvironment } = await import('@trimaran/container/image/environment')
  const { loadContainerConfig } = await import('@trimaran/container/image/start')
  const { config, settings } = await loadContainerConfig(
    sources,
    preprocessEnvironment(environment),
  )
  if ((environment['CUSTOM_INIT_SCRIPT'] ?? '') === '') return { config, settings }
  const message = 'CUSTOM_INIT_SCRIPT was not run, and may change the configuration at startup'
  const notices = [...config.notices, { level: 'warn', message, fields: {} } as const]
  return { config: { ...config, notices }, settings }
}
