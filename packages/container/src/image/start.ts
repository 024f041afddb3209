/** Starts the node in the container image. */
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { rejectHungDirectory } from '@trimaran/config/log-dirs'
import type { ServerConfig } from '@trimaran/config/server-config'
import { UsageError, parseOverrides } from '@trimaran/common/tool'
import { recordProgress } from '@trimaran/kafka-scripts/running-nodes'
import { registerRunningNode } from '@trimaran/kafka-scripts/server/start'
import { withCachedStores } from './certificates.ts'
import { preprocessEnvironment, type EnvironmentVariables } from './environment.ts'
import {
  localTokenFile,
  writeBrokerAddress,
  writeHealthAddress,
  logReadinessLines,
} from './health.ts'
import { runCustomScript, runInitScripts } from './init-scripts.ts'
import { requireWriteAccess, dropPrivileges } from './ownership.ts'
import { defaultDataDirectory, mountedConfig, readMountPoints } from './mounts.ts'
import {
  hasRedpandaSettings,
  rejectRedpandaData,
  type TranslatedCommand,
  proxyDisabledNotice,
  translateRedpanda,
} from './redpanda.ts'

/** A JVM option of `kafka-server-start`, which is ignored. */
const jvmOption = '-loggc'
const daemonFlag = /^--?daemon$/
/**
 * The image's default for `http.listener`. If the port is in use, the node falls back to a free
 * one, because a compose file written for Kafka may assign it to another service.
 */
const defaultHttpListener = '0.0.0.0:8080'

/**
 * Runs the container's node until it receives a shutdown signal, or starts it in the background
 * with -daemon.
 */
export async function startContainer(
  args: readonly string[],
  rawEnvironment: EnvironmentVariables,
  translated?: TranslatedCommand,
): Promise<number> {
  const environment = preprocessEnvironment(rawEnvironment)
  runCustomScript(environment)
  const command = { ...readArguments(args), ...(translated && { redpanda: translated }) }
  const { config, settings, isRedpanda } = await loadContainerConfig(command, environment)
  const { checkPrimaryDirectory, rejectKafkaDataDirectory } =
    await import('@trimaran/config/data-directory')
  rejectKafkaDataDirectory(config.dataDirectory)
  // Reject wrong mounts before their owner changes or the init scripts run again.
  if (config.logDirs.length > 1) checkPrimaryDirectory(config)
  const directories = [config.dataDirectory, config.metadataDirectory]
  const isRoot = process.getuid?.() === 0
  const jvmStore = config.jvmTrustStore?.get('ssl.truststore.location')
  const stores = new Map(config.properties)
  if (jvmStore !== undefined) stores.set(jvmStore.key, jvmStore.value)
  const notices = [...config.notices]
  const storeNotices = isRoot
    ? await withCachedStores(stores, () => {
        // The switch of user waits for every thread, so it cannot leave one behind on a hung disk.
        for (const path of config.logDirs.slice(1))
          rejectHungDirectory(path, config.logDirTimeoutMs)
        notices.push(...dropPrivileges(directories, config.logDirs.slice(1)))
      })
    : []
  requireWriteAccess(directories)
  runInitScripts(environment, config.dataDirectory)
  if (args.some(arg => daemonFlag.test(arg))) {
    const { runScript } = await import('@trimaran/kafka-scripts/run')
    process.env['LOG_DIR'] ??= join(tmpdir(), 'logs')
    return runScript('kafka-server-start.sh', args)
  }
  const notice = {
    level: 'info',
    message: 'container prepared',
    fields: { settings, dataDirectory: config.dataDirectory, uid: process.getuid?.() },
  } as const
  const { runConfiguredNode } = await import('@trimaran/server/run-node')
  const { parseConsoleConfig } = await import('@trimaran/config/console-config')
  const hasConsole = parseConsoleConfig(config) !== null
  const [listener] = config.listeners
  if (isRedpanda && listener !== undefined) writeBrokerAddress(listener)
  await runConfiguredNode(
    {
      ...config,
      notices: [notice, ...storeNotices, ...notices],
    },
    {
      startedBy: 'container',
      localTokenFile,
      onHttp: address => writeHealthAddress(address, hasConsole ? config.dataDirectory : ''),
      onProgress: recordProgress,
      onStarted(node) {
        registerRunningNode(node, null)
        void logReadinessLines(node)
      },
    },
  )
  return 0
}

interface Arguments {
  readonly configFile: string | null
  readonly overrides: Readonly<Record<string, string>>
  readonly addScram?: readonly string[] | undefined
  readonly redpanda?: TranslatedCommand
}

/**
 * Parses the options of both `trimaran start` and `kafka-server-start`, which takes the config file
 * as a positional argument.
 */
function readArguments(args: readonly string[], context = ''): Arguments {
  try {
    const { values, positionals } = parseArgs({
      args: args.filter(arg => arg !== jvmOption && !daemonFlag.test(arg)),
      allowPositionals: true,
      options: {
        config: { type: 'string', short: 'c' },
        override: { type: 'string', short: 'o', multiple: true },
      },
    })
    const configFile = values.config ?? positionals[0] ?? null
    return { configFile, overrides: Object.fromEntries(parseOverrides(values.override ?? [])) }
  } catch (error) {
    throw new UsageError(context + (error as Error).message)
  }
}

/** Adds the arguments that another image would pass to its broker without a command. */
function withImpliedArguments(command: Arguments, environment: EnvironmentVariables): Arguments {
  // Bitnami's image appends this variable to the arguments of kafka-server-start.
  const extraFlags = environment['KAFKA_EXTRA_FLAGS']?.match(/\S+/g) ?? []
  const extra = readArguments(extraFlags, 'KAFKA_EXTRA_FLAGS: ')
  if (extra.configFile !== null)
    throw new UsageError(
      'KAFKA_EXTRA_FLAGS takes only --override KEY=VALUE, without spaces in VALUE',
    )
  const isRedpanda = command.configFile === null && hasRedpandaSettings(environment)
  const redpanda = command.redpanda ?? (isRedpanda ? translateRedpanda([], environment) : null)
  const overrides = { ...redpanda?.overrides, ...extra.overrides, ...command.overrides }
  return { ...command, overrides, ...(redpanda && { redpanda }) }
}

interface ContainerConfig {
  readonly config: ServerConfig
  /** The source of the configuration: a file path or `environment`. */
  readonly settings: string
  readonly isRedpanda: boolean
}

export async function loadContainerConfig(
  command: Arguments,
  environment: EnvironmentVariables,
): Promise<ContainerConfig> {
  const { configFile, overrides, addScram, redpanda } = withImpliedArguments(command, environment)
  const { defaultRegistryPort = null, proxyUrls = null } = redpanda ?? {}
  const defaults = { ...redpanda?.defaults }
  const notices = [...(redpanda?.notices ?? [])]
  const [{ loadConfig }, { parseServerProperties }, { readConfigFile }] = await Promise.all([
    import('@trimaran/config/server-config'),
    import('@trimaran/config/properties-file'),
    import('@trimaran/server/run-node'),
  ])
  const location =
    configFile === null
      ? mountedConfig('/', environment['KAFKA_MOUNTED_CONF_DIR'])
      : { file: configFile, overridesEnvironment: false }
  const file = location === null ? '' : readConfigFile(location.file)
  const load = (extraDefaults: TranslatedCommand['defaults'] = {}): ServerConfig =>
    loadConfig({
      defaults: {
        'http.listener': defaultHttpListener,
        'log.dirs': defaultDataDirectory(readMountPoints()),
        ...defaults,
        ...extraDefaults,
      },
      environment: { ...environment, TRIMARAN_CONTAINER: 'true' },
      addScram,
      constrainedBytes: process.constrainedMemory(),
      ...(location?.overridesEnvironment === true
        ? { overrides: { ...Object.fromEntries(parseServerProperties(file)), ...overrides } }
        : { file, overrides }),
    })
  let config = load()
  if (proxyUrls !== null && !config.properties.has('rest.proxy.listener')) {
    const { reasonToDisableProxy } = await import('./redpanda-proxy.ts')
    const reason = await reasonToDisableProxy(config, proxyUrls)
    if (reason === null) {
      defaults['rest.proxy.listener'] = proxyUrls
      config = load()
    } else notices.push(proxyDisabledNotice(reason))
  }
  if (defaultRegistryPort !== null) {
    const { withDefaultRegistry } = await import('./default-registry.ts')
    config = await withDefaultRegistry(config, defaultRegistryPort, load)
  }
  rejectRedpandaData(config.dataDirectory)
  const { httpListener } = config
  // If the default port is in use, the node replaces it with a free one.
  const isDefaultPort =
    httpListener?.isDefaultPort ??
    `${httpListener?.host}:${httpListener?.port}` === defaultHttpListener
  return {
    config: {
      ...config,
      httpListener: httpListener && { ...httpListener, isDefaultPort },
      notices: [...notices, ...config.notices],
    },
    settings: location?.file ?? 'environment',
    isRedpanda: redpanda !== undefined,
  }
}
