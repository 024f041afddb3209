import assert from 'node:assert/strict'
import { join } from 'node:path'
import { isolatedEnvironment, run, runOk } from './run.ts'

const downloadTimeoutMs = 600_000
/** These programs run for seconds and have little to do. */
export const smallJvm = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

export const javaEnvironment = (): NodeJS.ProcessEnv =>
  isolatedEnvironment({ KAFKA_JVM_PERFORMANCE_OPTS: smallJvm, MAVEN_OPTS: smallJvm, CLASSPATH: '' })

/** Runs the download command that the scripts in `home` print when they have no jars. */
export async function fetchJars(home: string): Promise<void> {
  const env = javaEnvironment()
  const { code, stderr } = await run(join(home, 'bin/trogdor.sh'), ['agent'], { env })
  const [, command] = /^ {2}(\S.*)$/m.exec(stderr) ?? []
  assert(code === 1 && command !== undefined, `no command is printed: ${stderr}`)
  await runOk('sh', ['-c', command], { env, timeoutMs: downloadTimeoutMs })
}
