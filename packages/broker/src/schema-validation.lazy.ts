/** Schema ID validation. The built package loads this on first use. */
export {
  applySchemaChecks,
  checkWithSchemas,
  lookUpSchemas,
  runChecksWithSchemas,
} from './schema-validation/produce-phases.ts'
export { SchemaValidator } from './schema-validation/schema-validator.ts'
