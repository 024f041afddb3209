import { compareWithApache } from './apache-answers/comparison.ts'

await compareWithApache({ isSlow: false })
