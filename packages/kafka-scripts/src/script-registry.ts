import { adminScripts } from './admin/index.ts'
import { dataScripts } from './data/index.ts'
import type { ScriptLoaders } from './script.ts'
import { serverScripts } from './server/index.ts'

/**
 * Every program of Kafka's `bin`, from 1.x to 4.x, by its name without `.sh`. Each is loaded when
 * it is called.
 */
export const scripts: ScriptLoaders = { ...adminScripts, ...dataScripts, ...serverScripts }
