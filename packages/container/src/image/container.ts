import type { CommandLine } from './command-line.ts'
import { prepareContainerService, isCmakEnvironment } from './console-container.ts'
import { parseEnvAssignments, type EnvironmentVariables } from './environment.ts'
import { findProgram, execProgram } from './exec-program.ts'
import { extractRedpandaArguments, translateRedpanda } from './redpanda.ts'

/** Kafka's start script, which many compose files use as their `command`. */
const kafkaStartScript = /^(?:.*\/)?kafka-server-start(?:\.sh)?$/
const assignmentPattern = /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/s

/**
 * The entry point of the container image. Like common Kafka images, it accepts no arguments,
 * environment assignments, Kafka's start script with a config file, or any other program, which
 * then replaces this process. It also runs `trimaran` commands, the Helm chart's steps, and the
 * console as a replacement for CMAK.
 */
export async function runContainer(
  args: readonly string[],
  environment: EnvironmentVariables,
  cli: CommandLine,
): Promise<number> {
  const first = args.findIndex(arg => !assignmentPattern.test(arg))
  const rest = first < 0 ? [] : args.slice(first)
  const assignments = parseEnvAssignments(
    first < 0 ? args : args.slice(0, first),
    assignmentPattern,
  )
  const [name] = rest
  if (
    name === 'console' ||
    name === 'test-server' ||
    (name === undefined && isCmakEnvironment({ ...environment, ...assignments }))
  ) {
    prepareContainerService(assignments)
    return cli.run([name ?? 'console', ...rest.slice(1)])
  }
  // These commands load the node's configuration as the image would, and start nothing.
  if (name === 'security' || (name === 'start' && rest.includes('--check'))) {
    Object.assign(process.env, assignments, { TRIMARAN_CONTAINER: 'true' })
    return cli.run(rest)
  }
  if (name === 'chart') {
    const { runChartStep } = await import('../chart/steps.ts')
    await runChartStep(rest.slice(1), cli)
    return 0
  }
  if (name === undefined || name === 'start' || kafkaStartScript.test(name)) {
    const { startContainer } = await import('./start.ts')
    return startContainer(rest.slice(1), { ...environment, ...assignments })
  }
  const redpanda = extractRedpandaArguments(rest)
  if (redpanda !== null) {
    const { startContainer } = await import('./start.ts')
    const variables = { ...environment, ...assignments }
    return startContainer([], variables, translateRedpanda(redpanda, variables))
  }
  const program = cli.hasCommand(name) ? null : findProgram(name, environment['PATH'])
  if (program !== null) execProgram(program, rest.slice(1), { ...environment, ...assignments })
  return cli.run(rest)
}
