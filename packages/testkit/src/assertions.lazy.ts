/** The test side of fault injection, which needs no broker code. It loads on first use. */
export { createAssertions } from './checker/assertions/assertions.ts'
export { faultTests } from './checker/sweep/under-faults.ts'
