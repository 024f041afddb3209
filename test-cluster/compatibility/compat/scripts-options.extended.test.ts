import { compareWithApache } from '@trimaran/test-support/kafka-scripts/apache-results/comparison'

await compareWithApache({ isSlow: true })
