import { compareWithApache } from '../../packages/kafka-scripts/test/apache-answers/comparison.ts'

await compareWithApache({ isSlow: true })
