export { executeImport } from './execute-import.ts'
export { type ImportPlan, planImport } from './import-plan.ts'
