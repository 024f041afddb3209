/**
 * The process whose environment commands inherit. Jest gives each test file a copy of `process`,
 * and variables that its setup files set, such as the URL of a test database, exist only there.
 */
export const testEnvironment: { process: Pick<NodeJS.Process, 'env'> } = { process }
