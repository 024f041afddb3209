import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { accessSync, closeSync, constants, existsSync, openSync, statSync } from 'node:fs'
import os from 'node:os'
import { delimiter, join } from 'node:path'
import { shellQuote } from '@trimaran/common'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import { CliError } from '@trimaran/common/tool'
import { isUnderNohup } from '../nohup.ts'
import type { ScriptContext } from '../script.ts'
import { siblingOfBin, logDirectory } from './directories.ts'
import { buildClassPath, prepareMavenDownload, hasJar, kafkaVersion } from './jars.ts'

type Environment = ScriptContext['environment']

/** A Java program, launched the same way as by Kafka's `kafka-run-class.sh`. */
export interface JavaProgram {
  /** The program's name in messages. */
  readonly title: string
  readonly mainClass: string
  /** The Apache Kafka artifact that contains the class, or null for a user's class. */
  readonly artifact: string | null
  /** The first release with the program, if it is newer than the jars that we download. */
  readonly since?: string
  /** A daemon writes to `logs/NAME.out`. */
  readonly name: string
  readonly heapOption: string
  /** The console log level, unless a Log4j config file exists. */
  readonly logLevel: 'INFO' | 'WARN'
  /** The name of the Log4j config file in `config`. */
  readonly log4jConfigFile?: string
}

export interface Launch {
  readonly args: readonly string[]
  readonly isDaemon: boolean
}

/** Replaces this process with the program, or starts it as a daemon. Resolves to the exit code. */
export async function launch(
  program: JavaProgram,
  { args, isDaemon }: Launch,
  context: ScriptContext,
): Promise<number> {
  const java = findJava(context.environment)
  const classPath = buildClassPath(context)
  const { artifact, since } = program
  const hasJars = artifact === null || hasJar(classPath, artifact, since)
  if (!hasJars && since !== undefined)
    throw new CliError(
      `${program.title} needs the jars of Apache Kafka ${since} or later. Set CLASSPATH to the libs of such an installation, as in CLASSPATH='/opt/kafka/libs/*'.`,
    )
  if (java === null || !hasJars)
    throw new CliError(
      missingDependenciesText(program, { hasJava: java !== null, hasJars }, context),
    )
  const options = [...jvmOptions(program, context), '-cp', classPath.join(delimiter)]
  const all = [...options, program.mainClass, ...args]
  if (!isDaemon) return execInPlace(java, all)
  const outFile = join(logDirectory(context), `${program.name}.out`)
  const out = openSync(outFile, 'a')
  const child = spawn(java, all, { detached: true, stdio: ['ignore', out, out] })
  closeSync(out)
  await once(child, 'spawn')
  child.unref()
  process.stderr.write(
    `${program.title} is starting as process ${child.pid} and logs to ${outFile}.\n`,
  )
  return 0
}

/**
 * With execve the JVM keeps this pid and receives every signal, even SIGKILL. Windows has no
 * execve.
 */
function execInPlace(java: string, args: readonly string[]): Promise<number> {
  if (process.platform === 'win32') return runAsChild(java, args)
  const before = isUnderNohup() ? ['/bin/sh', '-c', 'trap "" HUP; exec "$0" "$@"'] : []
  const [file = java, ...rest] = [...before, java, ...args]
  if (process.execve === undefined || !canUsePrivateApi('stdio-blocking'))
    return runAsChild(file, rest)
  // Node makes its pipes non-blocking, so Java would lose output when the reader is slow.
  for (const stream of [process.stdout, process.stderr])
    (stream as { _handle?: { setBlocking?(blocks: boolean): void } })['_handle']?.setBlocking?.(
      true,
    )
  return process.execve(file, [file, ...rest], process.env)
}

/** Forwards the signals that can be caught, and resolves to the exit code as a shell reports it. */
async function runAsChild(file: string, args: readonly string[]): Promise<number> {
  // On Windows the console signals the child itself, and `kill` would skip its shutdown hooks.
  if (process.platform !== 'win32')
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGQUIT'] as const)
      process.on(signal, () => child.kill(signal))
  const child = spawn(file, args, { stdio: 'inherit' })
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals]
  return code ?? 128 + os.constants.signals[signal]
}

function jvmOptions(program: JavaProgram, context: ScriptContext): string[] {
  const words = (name: string): string[] | null => context.environment[name]?.match(/\S+/g) ?? null
  const jmxPort = words('JMX_PORT')?.[0]
  const jmx = '-Dcom.sun.management.jmxremote'
  const unsecuredJmxOptions = [`${jmx}.authenticate=false`, `${jmx}.ssl=false`]
  return [
    ...(words('KAFKA_HEAP_OPTS') ?? [program.heapOption]),
    ...(words('KAFKA_JVM_PERFORMANCE_OPTS') ?? []),
    ...(words('KAFKA_JMX_OPTS') ?? (jmxPort === undefined ? [] : unsecuredJmxOptions)),
    ...(jmxPort === undefined ? [] : [`${jmx}.port=${jmxPort}`]),
    ...(program.log4jConfigFile === undefined ? [] : [`-Dkafka.logs.dir=${logDirectory(context)}`]),
    ...(words('KAFKA_LOG4J_OPTS') ?? [logOption(program, context)]),
    ...(words('KAFKA_OPTS') ?? []),
  ]
}

function logOption({ log4jConfigFile, logLevel }: JavaProgram, context: ScriptContext): string {
  const file =
    log4jConfigFile === undefined ? null : join(siblingOfBin(context, 'config'), log4jConfigFile)
  return file !== null && existsSync(file)
    ? `-Dlog4j2.configurationFile=${file}`
    : `-Dorg.apache.logging.log4j.level=${logLevel}`
}

function findJava(environment: Environment): string | null {
  const home = environment['JAVA_HOME']
  if (home === undefined || home === '') return findProgram('java', environment['PATH'])
  const java = findProgram('java', join(home, 'bin'))
  if (java !== null) return java
  throw new CliError(`JAVA_HOME is ${home}, which has no bin/java. Correct it, or unset it.`)
}

function findProgram(name: string, path = ''): string | null {
  const names = process.platform === 'win32' ? [`${name}.exe`, `${name}.cmd`] : [name]
  const directories = path.split(delimiter).filter(directory => directory !== '')
  const files = directories.flatMap(directory => names.map(each => join(directory, each)))
  return files.find(isExecutable) ?? null
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/** The commands that install Java, or Java and Maven, by package manager. */
const installers: Readonly<Record<string, { java: string; maven: string }>> = {
  'apt-get': {
    java: 'sudo apt-get update && sudo apt-get install -y default-jre-headless',
    maven: 'sudo apt-get update && sudo apt-get install -y default-jre-headless maven',
  },
  dnf: {
    java: 'sudo dnf install -y java-21-openjdk-headless',
    maven: 'sudo dnf install -y java-21-openjdk-headless maven',
  },
  apk: {
    java: 'sudo apk add openjdk21-jre-headless',
    maven: 'sudo apk add openjdk21-jre-headless maven',
  },
  brew: {
    java: 'brew install --cask temurin',
    maven: 'brew install --cask temurin && brew install maven',
  },
}

/** Lists the missing dependencies, followed by one command that installs them all. */
function missingDependenciesText(
  { title }: JavaProgram,
  { hasJava, hasJars }: { readonly hasJava: boolean; readonly hasJars: boolean },
  context: ScriptContext,
): string {
  const path = context.environment['PATH']
  const needsMaven = !hasJars && findProgram('mvn', path) === null
  const programs = [...(hasJava ? [] : ['Java 17 or later']), ...(needsMaven ? ['Maven'] : [])]
  const libs = siblingOfBin(context, 'libs')
  const jars = `the Apache Kafka ${kafkaVersion} jars, in ${shellQuote(libs)} or in CLASSPATH`
  const needs = [...programs, ...(hasJars ? [] : [jars])].join('; ')
  const text = `${title} is a Java program. Missing dependencies: ${needs}.`
  const fetch = hasJars ? [] : [prepareMavenDownload(libs)]
  const withCommand = (words: string, steps: readonly string[]): string =>
    `${text}\n${words}\n\n  ${steps.join(' && ')}\n`
  if (programs.length === 0) return withCommand('To download them, run:', fetch)
  const [, installer] = Object.entries(installers).find(([name]) => findProgram(name, path)) ?? []
  if (installer === undefined) {
    const install = `Install ${programs.join(' and ')}`
    return hasJars ? `${text}\n${install}.` : withCommand(`${install}, and then run:`, fetch)
  }
  const install = installer[needsMaven ? 'maven' : 'java']
  const installCommand = process.getuid?.() === 0 ? install.replaceAll('sudo ', '') : install
  return withCommand('To install them, run:', [installCommand, ...fetch])
}
