import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: { globalSetup: 'trimaran/vitest/setup', testTimeout: 20_000 },
})
