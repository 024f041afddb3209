/** Runs first for every test file, because its worker may have run other files. */
import { vi } from 'vitest'

// Helpers are evaluated again, so they get new state and register their hooks for this file too.
// The packages stay loaded, because Node has imported them.
vi.resetModules()
vi.restoreAllMocks()
vi.unstubAllEnvs()
// A command that ran in this process may have set it.
process.exitCode = undefined
