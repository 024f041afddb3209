/** Runs every file of `walks/` in one browser on one cluster. TRIMARAN_SCREENSHOTS names a folder for pictures. */
import { readdirSync } from 'node:fs'
import { afterAll, describe } from 'vitest'
import { clearStage } from './walk.ts'

afterAll(clearStage)

for (const file of readdirSync(new URL('walks', import.meta.url)).toSorted())
  describe(file, async () => void (await import(`./walks/${file.slice(0, -3)}.ts`)))
