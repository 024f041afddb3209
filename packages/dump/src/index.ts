export { dumpLog } from './dump-log.ts'
export type { DumpLogOptions } from './dump-run.ts'
export { dumpLogScript, type DumpLogScriptOptions } from './script.ts'
