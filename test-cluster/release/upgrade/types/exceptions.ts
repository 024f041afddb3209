/**
 * The accepted differences from released declarations. Each name covers what a program can reach
 * only through that member. A name that no longer covers a difference fails the test.
 */
export const exceptions = [
  {
    names: [
      'ClusterNode.broker',
      'ClusterNode.controller',
      'ClusterNode.raft',
      'ClusterNode.statusSources',
    ],
    reason: 'They expose internal components. The status that these report is still checked.',
  },
  {
    names: ['ClusterNodeOptions.objectStoreProblem'],
    reason: 'The manual never had it. Invalid store settings prevent startup.',
  },
  {
    names: ['SaslServices.image'],
    reason: 'Only the credentials of an image are declared. A program passes `node.image`.',
  },
  {
    names: ['History.deliveries', 'History.drained'],
    reason: 'A program passes a `new History()`, which has them.',
  },
  {
    names: ['WithFaults.underFaults(rest)(fixtures)'],
    reason: 'Only an implementation of `underFaults` supplies them. `FaultFixtures` is unchanged.',
  },
  {
    names: ['Scenario.round(scene).nemesis'],
    reason: 'Only implementations of `round` see it. scenarios.mts shows that callers can omit it.',
  },
  {
    names: [
      'Disk.readFileLater',
      'Disk.syncDirectoryLater',
      'Disk.modifiedAtMsLater',
      'Disk.inOrder',
      'Disk.settled',
      'DiskFile.written',
      'DiskFile.readLater',
      'ClusterNodeOptions.answerClient(request).registryTopic',
      'VerificationRange.batches',
    ],
    reason: 'The node calls these ports. Only a program that calls them itself sees the change.',
  },
]
