/** The items whose work grows with ACLs or connections. */
import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { clientSecurityOf } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { runOk } from '../../../support/run.ts'
import { connect, withConnection } from '../client.ts'
import { numbersBelow, requireNone } from '../ratios/job.ts'
import type { Item } from './item.ts'

const aclCount = 99_000
const aclsPerRequest = 1_000
const aclClientCount = 10
/** The protocol's codes for an ACL that allows reading the topic with exactly this name. */
const [topicType, literal, read, allow] = [2, 3, 3, 3]

const principalOf = (number: number): string => `User:service-${number % 1_000}`

async function createAcls(admin: KafkaConnection, numbers: readonly number[]): Promise<void> {
  const creations = numbers.map(number => ({
    resourceType: topicType,
    resourceName: `topic-${number}`,
    resourcePatternType: literal,
    principal: principalOf(number),
    host: '*',
    operation: read,
    permissionType: allow,
  }))
  const { results } = await admin.request(apis.createAcls, { creations })
  for (const { errorCode } of results) requireNone('creating an ACL', errorCode)
}

async function deleteAcl(admin: KafkaConnection, number: number): Promise<void> {
  const filter = {
    resourceTypeFilter: topicType,
    resourceNameFilter: `topic-${number}`,
    patternTypeFilter: literal,
    principalFilter: principalOf(number),
    hostFilter: '*',
    operation: read,
    permissionType: allow,
  }
  const { filterResults } = await admin.request(apis.deleteAcls, { filters: [filter] })
  requireNone('deleting an ACL', filterResults[0]?.matchingAcls[0]?.errorCode)
}

export const acls: Item = {
  title: 'ten clients each create and delete one ACL among 99,000',
  setUp: async () => ({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  }),
  async prepare({ admin, address }) {
    for (let first = 0; first < aclCount; first += aclsPerRequest)
      await createAcls(
        admin,
        numbersBelow(aclsPerRequest).map(index => first + index),
      )
    const change = (client: number): Promise<void> =>
      withConnection([address], async connection => {
        await createAcls(connection, [aclCount + client])
        await deleteAcl(connection, aclCount + client)
      })
    return (_round, measure) =>
      measure(async () => void (await Promise.all(numbersBelow(aclClientCount).map(change))))
  },
}

const connectionCount = 300

export const handshakes: Item = {
  title: '300 simultaneous connections with RSA 2048 and SCRAM',
  async setUp(directory) {
    // The package's own test certificates have elliptic curve keys, which sign much faster.
    const file = join(directory, 'node.pem')
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout - -out'.split(' ')
    const certificateFile = join(directory, 'certificate.pem')
    const host = ['-addext', 'subjectAltName=IP:127.0.0.1']
    const { stdout: key } = await runOk('openssl', [...request, certificateFile, ...host])
    writeFileSync(file, key + readFileSync(certificateFile, 'utf8'))
    const [mechanism, password] = ['SCRAM-SHA-512', randomUUID()]
    const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': certificateFile }
    const settings = {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': file,
      'sasl.enabled.mechanisms': mechanism,
      'initial.scram.credentials': `${mechanism}=[name=bench,password=${password}]`,
      ...trust,
    }
    const security = await clientSecurityOf({
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': mechanism,
      'sasl.username': 'bench',
      'sasl.password': password,
      ...trust,
    })
    return { settings, security }
  },
  async prepare({ address }) {
    // The connections stay open until the node stops, so that no round includes closing them.
    return (_round, measure) =>
      measure(
        async () =>
          void (await Promise.all(numbersBelow(connectionCount).map(() => connect(address)))),
      )
  },
}
