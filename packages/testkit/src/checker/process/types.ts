/** A program to run. `{brokers}` in `command` and `env` stands for the bootstrap servers. */
export interface Command {
  /** A program and its arguments, or a command line for `sh` (`cmd.exe` on Windows). */
  readonly command: string | readonly string[]
  /** Added to the inherited environment. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | number | boolean | undefined>> | undefined
  /** The working directory. The default is that of the test. */
  readonly cwd?: string | undefined
}

/**
 * The condition under which a process is ready: it has printed a text, a local port accepts
 * connections, a URL returns a status below 400, or a function returns a truthy value.
 */
export type Readiness =
  | { readonly output: string | RegExp }
  | { readonly port: number }
  | { readonly url: string }
  | (() => unknown)

/** An application that runs as a child process, and is restarted when it exits. */
export interface CommandApplication extends Command {
  /** By default, the process is ready as soon as it has been spawned. */
  readonly ready?: Readiness | undefined
  /** The time to become ready and to connect to the cluster. The default is 60 s. */
  readonly startTimeoutMs?: number | undefined
  /** The time between SIGTERM and SIGKILL in a graceful stop. The default is 10 s. */
  readonly stopTimeoutMs?: number | undefined
}
