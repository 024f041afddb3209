import { testRandomAcls } from '../support/random-acls.ts'

await testRandomAcls(Array.from({ length: Number(process.env['SEEDS'] ?? 80) }, (_, at) => 2 + at))
