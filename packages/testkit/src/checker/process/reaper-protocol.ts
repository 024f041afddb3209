/** The messages between a test process and its reaper (reaper-main.ts). */

/** A command with its placeholders replaced and its complete environment. */
export interface Invocation {
  readonly command: string | readonly string[]
  readonly env: NodeJS.ProcessEnv
  readonly cwd: string
  /** Without it, the standard input stays open, because some services exit when it closes. */
  readonly stdin?: string
}

export interface Exit {
  readonly code: number | null
  readonly signal: string | null
  /** Set if the program could not be started, such as to `ENOENT`. */
  readonly spawnError?: string
}

export type OutputStream = 'stdout' | 'stderr'

export type ReaperRequest = { readonly id: string } & (
  | { readonly type: 'spawn'; readonly invocation: Invocation }
  | { readonly type: 'terminate' | 'kill' }
)

export type TreeEvent =
  | { readonly type: 'spawned' }
  | { readonly type: 'output'; readonly stream: OutputStream; readonly text: string }
  /** The process and all its descendants have exited. */
  | { readonly type: 'ended'; readonly exit: Exit }
  | { readonly type: 'error'; readonly message: string }

export type ReaperEvent = TreeEvent & { readonly id: string }
