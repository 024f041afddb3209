import { testRandomAcls } from './support/random-acls.ts'

await testRandomAcls([0, 1])
