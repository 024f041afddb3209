import { compareWithApache } from '../../packages/cli/test/apache-answers/comparison.ts'

await compareWithApache({ isSlow: true })
