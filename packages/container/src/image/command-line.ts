import type { ClientSecurity } from '@trimaran/client'

/** Runs `trimaran ARGS…` in this process, and returns the exit code. */
export type RunCommand = (args: readonly string[]) => Promise<number>

/**
 * The parts of the CLI that the image needs. The CLI passes them in, since it is a higher layer.
 */
export interface CommandLine {
  readonly run: RunCommand
  hasCommand(name: string): boolean
  /** Returns the cluster and credentials that the environment selects for client commands. */
  connection(): Promise<{
    readonly bootstrapServer: string
    readonly security: ClientSecurity | undefined
  }>
}
