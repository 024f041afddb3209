/** The test side of fault injection, which needs no broker code. It loads on first use. */
export { createAssertions } from './faults/assertions.ts'
export { faultTests } from './faults/under-faults.ts'
