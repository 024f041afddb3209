export const isWindows = (): boolean => process.platform === 'win32'

export const errorCodeOf = (error: unknown): string | undefined =>
  (error as NodeJS.ErrnoException).code

/** Blocks the thread. Only for startup, commands and exit handlers. */
export function sleepSync(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs)
}

export const windowsDirectory = (): string => process.env['SystemRoot'] ?? 'C:\\Windows'
