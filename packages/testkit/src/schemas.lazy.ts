/** The schemas of a spec's topics. The built package loads this on first use. */
export { readSchemas } from './checker/spec/topic-schemas.ts'
