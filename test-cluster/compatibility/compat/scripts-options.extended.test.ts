import { compareWithApache } from '@trimaran/test-support/kafka-scripts/apache-answers/comparison'

await compareWithApache({ isSlow: true })
