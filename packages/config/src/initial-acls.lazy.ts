/** The parser of `initial.acls`. The built package loads this on first use. */
export { initialAclNotices, parseInitialAcls } from './bootstrap/initial-acls.ts'
