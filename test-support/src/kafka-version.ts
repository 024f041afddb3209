/** The release of Apache Kafka that tests compare with. `.ci/run` reads this line too. */
export const kafkaVersion = '4.4.0'
