/**
 * Runs every file in `walks/` with one browser and one cluster. Set TRIMARAN_SCREENSHOTS to a
 * directory to save screenshots.
 */
import { readdirSync } from 'node:fs'
import { afterAll, describe } from 'vitest'
import { clearStage } from './walk.ts'

afterAll(clearStage)

for (const file of readdirSync(new URL('walks', import.meta.url)).toSorted())
  describe(file, async () => void (await import(`./walks/${file.slice(0, -3)}.ts`)))
