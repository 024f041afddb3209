/** The layers of the packages. A package may import only from lower layers. */
export const layers: readonly (readonly string[])[] = [
  ['common'],
  ['protocol', 'raft'],
  ['client', 'log', 'metadata'],
  ['controller', 'coordinator'],
  ['broker'],
  ['server'],
  ['cluster'],
  ['chaos', 'perf'],
  ['cli'],
]

export const mayImport: Readonly<Record<string, readonly string[]>> = {
  common: [],
  protocol: ['common'],
  raft: ['common'],
  client: ['common', 'protocol'],
  log: ['common', 'protocol'],
  metadata: ['common', 'protocol'],
  controller: ['common', 'metadata'],
  coordinator: ['common', 'protocol', 'metadata'],
  broker: ['common', 'protocol', 'log', 'metadata', 'coordinator'],
  server: ['common', 'protocol', 'raft', 'log', 'metadata', 'controller', 'coordinator', 'broker'],
  cluster: ['common', 'protocol', 'raft', 'client', 'metadata', 'coordinator', 'broker', 'server'],
  chaos: ['common', 'protocol', 'client', 'server', 'cluster'],
  perf: ['common', 'protocol', 'client'],
  cli: ['common', 'protocol', 'client', 'log', 'metadata', 'server', 'cluster', 'chaos', 'perf'],
}
