import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const file = join(import.meta.dirname, '../../scripts/apache-kafka/version.txt')

/** The release of Apache Kafka that tests compare with. */
export const kafkaVersion = readFileSync(file, 'utf8').trim()
