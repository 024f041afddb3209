/**
 * A setup module for `node --test --test-global-setup` that starts one child process to host all
 * clusters of the test run.
 */
import { startHost } from './host/host-process.ts'

let stopHost = async (): Promise<void> => {}

/** Node calls this before a run. */
export async function globalSetup(): Promise<void> {
  stopHost = await startHost()
}

/** Node calls this after a run. */
export async function globalTeardown(): Promise<void> {
  await stopHost()
}
