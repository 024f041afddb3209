import type { ClusterOptions, Settings } from './cluster.ts'
import {
  copyPartitionFolder,
  corruptSegment,
  deleteCheckpoints,
  deleteIndexes,
  deleteOldestSegment,
  deletePartitionFolder,
  failLogDir,
  failSegmentReads,
  hangDisk,
  killLeaderBesideSlowFollower,
  replaceDisk,
  tearLogTail,
} from './disk-steps.ts'
import {
  applyGeneratedPlan,
  beginReassignment,
  expectRetentionCheck,
  killRack,
  rehearseRestore,
  throttleReplication,
} from './operator-steps.ts'
import {
  all,
  blockTraffic,
  elect,
  expectIsr,
  expectLeader,
  isolate,
  kill,
  pause,
  powerOff,
  restoreLeader,
  type Role,
  sequence,
  start,
  type Step,
  stop,
  underLoad,
  wait,
  write,
} from './steps.ts'

export interface Scenario extends ClusterOptions {
  readonly name: string
  readonly description: string
  /** The replicas of the partition, preferred leader first. The default is all three nodes. */
  readonly replicas?: readonly Role[]
  readonly topicSettings?: Settings
  /** The fault leaves nothing for an operator to do, so an alarm at the end is false. */
  readonly endsHealthy?: boolean
  /** Trimaran must keep every acknowledged record, even if Kafka does not. */
  readonly losesNothing?: boolean
  readonly steps: readonly Step[]
}

const followers: readonly Role[] = ['follower', 'controller']
/** Long enough for every failure detector to fire before availability is measured. */
const detection = wait(20)
/** Zero-copy fetch does not verify bytes that were written or verified in the last 60 s. */
const ageSegments = wait(61)

/** With two replicas, the ISR can shrink to one node while the quorum keeps its majority. */
const twoReplicas = {
  replicas: ['leader', 'follower'],
  topicSettings: { 'min.insync.replicas': 1 },
} as const
const loseLastIsrMember = sequence(
  stop('follower'),
  expectIsr('leader'),
  write(500),
  kill('leader'),
  start('follower'),
  expectLeader(null),
)

export const scenarios: readonly Scenario[] = [
  {
    name: 'leader-pause',
    endsHealthy: true,
    description: 'The leader pauses for 3 s under `acks=1`',
    steps: [underLoad(1, expectLeader('leader'), pause('leader', 3), wait(5))],
  },
  {
    name: 'leader-kill',
    description: '`kill -9` of the leader, which is also the active controller',
    replicas: ['controller', 'leader', 'follower'],
    steps: [underLoad('all', kill('controller'), expectIsr('leader', 'follower'))],
  },
  {
    name: 'slow-follower-kills',
    description:
      'Repeated `kill -9` of the leader under `acks=1`, while a follower has a slow disk',
    hasDiskFaults: true,
    losesNothing: true,
    steps: [underLoad(1, killLeaderBesideSlowFollower)],
  },
  {
    name: 'rolling-restart',
    endsHealthy: true,
    description: 'Rolling restart',
    steps: [underLoad('all', ...all.flatMap(role => [stop(role), start(role), expectIsr(...all)]))],
  },
  {
    name: 'kill-all',
    endsHealthy: true,
    description: '`kill -9` of all nodes, then a restart',
    steps: [underLoad('all', kill(...all)), start(...all)],
  },
  {
    name: 'two-reboot',
    description: 'One node is down and the other two reboot',
    settings: { 'offsets.topic.num.partitions': 50 },
    steps: [
      kill('follower'),
      expectIsr('leader', 'controller'),
      write(500),
      powerOff('leader', 'controller'),
      start('leader', 'controller'),
    ],
  },
  {
    name: 'majority-down',
    description: 'Two of three controllers die, and one returns after 20 s',
    steps: [underLoad('all', kill(...followers), detection, start('follower'))],
  },
  {
    name: 'last-isr-down',
    description: 'The last ISR member stays down; the other replica lacks 500 records',
    ...twoReplicas,
    steps: [loseLastIsrMember],
  },
  {
    name: 'unclean-election',
    description: 'The last ISR member is down, and returns after an unclean election',
    ...twoReplicas,
    steps: [loseLastIsrMember, elect('unclean'), expectLeader('follower'), start('leader')],
  },
  {
    name: 'last-isr-new-disk',
    description: 'The last ISR member returns with an empty disk',
    ...twoReplicas,
    steps: [loseLastIsrMember, replaceDisk('leader'), start('leader')],
  },

  {
    name: 'short-partition',
    endsHealthy: true,
    description: 'The leader is cut off from the other nodes for 3 s under `acks=1`',
    steps: [underLoad(1, expectLeader('leader'), isolate('leader', 3), wait(5))],
  },
  {
    name: 'long-partition',
    endsHealthy: true,
    description: 'The leader is cut off from the other nodes for 20 s under `acks=1`',
    steps: [
      underLoad(1, expectLeader('leader'), isolate('leader', 20), wait(5)),
      expectIsr(...all),
    ],
  },
  {
    name: 'leader-inbound',
    description: 'One-way partition: other nodes cannot connect to the leader',
    steps: [underLoad('all', blockTraffic('connections', followers, ['leader']), detection)],
  },
  {
    name: 'leader-outbound',
    description: 'One-way partition: the leader cannot connect to other nodes',
    steps: [underLoad('all', blockTraffic('connections', ['leader'], followers), detection)],
  },
  {
    name: 'controller-inbound',
    description: 'One-way partition: other nodes cannot connect to the active controller',
    steps: [
      underLoad(
        'all',
        blockTraffic('connections', ['leader', 'follower'], ['controller']),
        detection,
      ),
    ],
  },
  {
    name: 'one-way-link',
    description: 'One-way partition: packets from the active controller to the leader are dropped',
    steps: [underLoad('all', blockTraffic('packets', ['controller'], ['leader']), detection)],
  },

  {
    name: 'read-error',
    description: 'The leader gets EIO when it reads one segment',
    hasDiskFaults: true,
    steps: [ageSegments, failSegmentReads('leader')],
  },
  {
    name: 'hung-disk',
    description: "The leader's disk hangs",
    hasDiskFaults: true,
    steps: [underLoad('all', hangDisk('leader'), detection)],
  },
  {
    name: 'log-dir-failure',
    description: "Writes to one of the leader's two log directories fail with EIO",
    hasDiskFaults: true,
    hasTwoLogDirs: true,
    steps: [failLogDir],
  },
  {
    name: 'corrupt-segment',
    description: 'An old segment of the leader is corrupted',
    steps: [ageSegments, corruptSegment('leader')],
  },
  {
    name: 'disk-replacement',
    endsHealthy: true,
    description: "The leader's disk is replaced, and the node leads again",
    steps: [
      underLoad('all', kill('leader'), replaceDisk('leader'), start('leader'), restoreLeader),
    ],
  },
  {
    name: 'torn-tail',
    endsHealthy: true,
    description: "A power loss tears the leader's last batch, and the node leads again",
    steps: [powerOff('leader'), tearLogTail('leader'), start('leader'), restoreLeader],
  },
  {
    name: 'torn-tail-all',
    description: 'A power loss tears the last batch on all nodes',
    // Both products checkpoint the high watermark every 5 s, so they can detect the loss.
    steps: [wait(7), powerOff(...all), tearLogTail(...all), start(...all)],
  },

  {
    name: 'deleted-segments',
    description: 'The oldest segment is deleted on all stopped nodes to free space',
    steps: [stop(...all), deleteOldestSegment(...all), start(...all)],
  },
  {
    name: 'deleted-indexes',
    endsHealthy: true,
    description: 'Index files are deleted on all stopped nodes',
    steps: [stop(...all), deleteIndexes(...all), start(...all)],
  },
  {
    name: 'deleted-checkpoints',
    endsHealthy: true,
    description: 'Offset and leader epoch checkpoints are deleted on all stopped nodes',
    steps: [stop(...all), deleteCheckpoints(...all), start(...all)],
  },
  {
    name: 'deleted-folder',
    endsHealthy: true,
    description: 'The partition folder is deleted on the stopped leader, which then leads again',
    steps: [stop('leader'), deletePartitionFolder('leader'), start('leader'), restoreLeader],
  },
  {
    name: 'copied-folder',
    description: '`cp -a orders-0 backup-orders-0` on the only replica, more writes, a restart',
    replicas: ['leader'],
    topicSettings: { 'min.insync.replicas': 1 },
    steps: [copyPartitionFolder('leader'), write(2000), stop('leader'), start('leader')],
  },
  {
    name: 'unlimited-retention',
    endsHealthy: true,
    description:
      "`retention.ms=-1` with the Helm chart's defaults for 128 MiB, or Kafka's defaults",
    usesDeploymentSettings: true,
    settings: { 'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 1000 },
    topicSettings: { 'retention.ms': -1 },
    steps: [write(15_500), expectRetentionCheck, wait(3)],
  },
  {
    name: 'reassignment-kill',
    description: 'The leader dies during a throttled reassignment',
    replicas: ['leader', 'follower'],
    steps: [
      throttleReplication('controller', 10_000),
      beginReassignment('follower', 'controller'),
      kill('leader'),
      throttleReplication('controller', 100_000_000),
    ],
  },
  {
    name: 'rack-plan',
    description: 'A generated reassignment plan for four nodes in two racks; then one rack fails',
    racks: ['a', 'a', 'b', 'b'],
    settings: { 'min.insync.replicas': 1 },
    steps: [applyGeneratedPlan, killRack('b')],
  },
  {
    name: 'restored-backup',
    description:
      'A backup of a dynamic quorum is restored at other addresses while the original runs',
    hasDynamicQuorum: true,
    steps: [rehearseRestore],
  },
]
