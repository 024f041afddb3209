import { Delta, emptyImage, type Image } from '@trimaran/metadata'
import { uuid } from './harness.ts'

interface TestBroker {
  readonly id: number
  readonly rack: string | null
  readonly isUp: boolean
}

export function imageOf(brokers: readonly TestBroker[]): Image {
  const delta = new Delta(emptyImage)
  for (const { id, rack, isUp } of brokers) {
    delta.replay({
      kind: 'registerBroker',
      brokerId: id,
      brokerEpoch: id,
      incarnationId: uuid(id),
      endpoints: [],
      nodeHost: 'h',
      nodePort: 1,
      rack,
      logDirs: [],
    })
    const flags = { brokerId: id, brokerEpoch: id, fenced: !isUp, inControlledShutdown: null }
    delta.replay({ kind: 'brokerChange', ...flags })
  }
  return delta.apply(1)
}
