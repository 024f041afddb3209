/**
 * A diagram of the metadata quorum's voters and the connections between them. A voter's
 * `isWithLeader` is true if it is the quorum leader or is fetching from it.
 */
import type { QuorumSummary, Voter } from '@trimaran/console/nodes/quorum'
import type { VNode } from 'preact'
import { formatNodes } from '@trimaran/common/format'
import { formatNumber, formatDuration, formatCoarseDuration } from '../format.ts'
import { Card, UserText } from '../kit/index.ts'
import { href } from '../location.ts'

export interface Election {
  readonly eventId: string
  readonly leaderId: number
  readonly agoMs: number
  readonly because: string | null
}

interface PositionedVoter extends Voter {
  readonly x: number
  readonly y: number
}

const width = 384
const height = 200

/** Positions the voters on an ellipse, with the first two at the top. */
function positionVoters(voters: readonly Voter[]): PositionedVoter[] {
  const angleStep = (2 * Math.PI) / voters.length
  const [rx, ry, y] =
    voters.length === 1
      ? [0, 0, 90]
      : voters.length === 2
        ? [96, 0, 90]
        : voters.length === 3
          ? [104, 76, 84]
          : [96, 76, 100]
  return voters.map((voter, at) => {
    const angle = -Math.PI / 2 + (at - 0.5) * angleStep
    return { ...voter, x: width / 2 + rx * Math.cos(angle), y: y + ry * Math.sin(angle) }
  })
}

function formatRoleLabel({ role, isWithLeader }: Voter, isLeader: boolean): string {
  if (isLeader) return 'leader'
  if (role === null) return 'unreachable'
  if (isWithLeader) return 'follower'
  if (role === 'leader') return 'stale leader'
  return role === 'prospective' || role === 'candidate' ? 'requesting votes' : 'no leader'
}

function Link({
  a,
  b,
  leaderId,
  isLabelled,
}: {
  readonly a: PositionedVoter
  readonly b: PositionedVoter
  readonly leaderId: number | null
  readonly isLabelled: boolean
}): VNode | null {
  const follower = a.nodeId === leaderId ? b : b.nodeId === leaderId ? a : null
  const isBroken =
    a.unreachable.includes(b.nodeId) ||
    b.unreachable.includes(a.nodeId) ||
    follower?.isWithLeader === false
  const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2]
  const d = `M${a.x} ${a.y}L${b.x} ${b.y}`
  if (isBroken) {
    return (
      <>
        <path class="hair dashed" d={d} />
        <circle class="on-fill" cx={x} cy={y} r="9" />
        <path class="broken" d={`M${x - 4} ${y - 4}l8 8m0 -8l-8 8`} />
      </>
    )
  }
  if (follower === null)
    return <path class={a.isWithLeader && b.isWithLeader ? 'grid' : 'hair dashed'} d={d} />
  const isLevel = Math.abs(a.y - b.y) < 1
  const side = x < width / 2 ? -1 : 1
  return (
    <>
      <path class="link" d={d} />
      {isLabelled && follower.fetchedAgoMs !== null && (
        <text
          x={isLevel ? x : x + side * 10}
          y={isLevel ? y - 9 : y + 10}
          text-anchor={isLevel ? 'middle' : side < 0 ? 'end' : 'start'}
        >
          fetched{' '}
          {follower.fetchedAgoMs < 950
            ? `${(follower.fetchedAgoMs / 1000).toFixed(1)} s`
            : formatDuration(follower.fetchedAgoMs)}{' '}
          ago
        </text>
      )}
    </>
  )
}

function Member({
  voter,
  isLeader,
}: {
  readonly voter: PositionedVoter
  readonly isLeader: boolean
}): VNode {
  const { x, y, nodeId, isWithLeader, logEndOffset } = voter
  const side = x < width / 2 - 1 ? -1 : 1
  const roleLabel = formatRoleLabel(voter, isLeader)
  // Only eleven characters fit next to a voter, so longer labels wrap.
  const wrapIndex =
    roleLabel.length > 11 && Math.abs(x - width / 2) > 30 ? roleLabel.indexOf(' ', 5) : -1
  const labelLines =
    wrapIndex < 0 ? [roleLabel] : [roleLabel.slice(0, wrapIndex), roleLabel.slice(wrapIndex + 1)]
  const lines =
    logEndOffset === null ? labelLines : [...labelLines, `at ${formatNumber(logEndOffset)}`]
  return (
    <>
      <circle
        class={isLeader ? 'leads' : isWithLeader ? 'follows' : 'divergent'}
        cx={x}
        cy={y}
        r="21"
      />
      <text class={isLeader ? 'strong on-fill' : 'strong'} x={x} y={y + 4.5} text-anchor="middle">
        {nodeId}
      </text>
      {lines.map((line, at) => (
        <text
          class={
            at >= labelLines.length ? undefined : isLeader ? 'teal' : isWithLeader ? 'ink' : 'amber'
          }
          x={x + side * 29}
          y={y + 12 - lines.length * 8 + at * 16}
          text-anchor={side < 0 ? 'end' : 'start'}
        >
          {line}
        </text>
      ))}
    </>
  )
}

function quorumSummaryText({
  voters,
  leaderId,
}: QuorumSummary): readonly [fact: string, rest: string] {
  const majority = Math.floor(voters.length / 2) + 1
  const unreachableVoters = voters.filter(each => !each.isWithLeader).map(each => each.nodeId)
  const present = voters.length - unreachableVoters.length
  if (leaderId === null || present < majority)
    return [
      'The quorum has no leader with a majority',
      `. It requires ${majority} of ${voters.length} voters. Until it recovers, no partition leader can be elected.`,
    ]
  if (voters.length === 1)
    return [`Node ${leaderId} is the only voter`, ', so metadata cannot change while it is down.']
  const tolerableFailures = present - majority
  const margin =
    tolerableFailures === 0
      ? `The quorum cannot tolerate ${unreachableVoters.length > 0 ? 'another' : 'a'} voter failure.`
      : `The quorum can tolerate ${tolerableFailures === 1 ? 'one voter failure' : `${tolerableFailures} voter failures`}.`
  if (unreachableVoters.length === 0)
    return [
      `All ${voters.length} voters agree on node ${leaderId}`,
      `, which is the controller. ${margin}`,
    ]
  return [
    `${present} of ${voters.length} voters form a majority`,
    `, so leaders can still be elected without ${formatNodes(unreachableVoters)}. ${margin}`,
  ]
}

export function QuorumCard({
  quorum,
  election,
}: {
  readonly quorum: QuorumSummary
  readonly election?: Election | null | undefined
}): VNode {
  const { leaderId, epoch, highWatermark } = quorum
  const voters = positionVoters(quorum.voters)
  const [fact, rest] = quorumSummaryText(quorum)
  const foot = election?.leaderId === leaderId && (
    <p>
      Node {leaderId}{' '}
      <a href={href(['why'], { event: election.eventId })}>
        was elected {formatCoarseDuration(election.agoMs)} ago
      </a>
      {election.because !== null && <UserText>{`, ${election.because}`}</UserText>}.
    </p>
  )
  return (
    <Card
      title="Quorum"
      note={`epoch ${epoch} · committed offset ${formatNumber(highWatermark)}`}
      foot={foot}
    >
      <div class="body">
        <p class="summary steady">
          <b>{fact}</b>
          {rest}
        </p>
        <svg
          class="quorum"
          viewBox={`0 0 ${width} ${height}`}
          role="img"
          aria-label={voters
            .map(each => `Node ${each.nodeId}: ${formatRoleLabel(each, each.nodeId === leaderId)}.`)
            .join(' ')}
        >
          {voters.flatMap((a, at) =>
            voters
              .slice(at + 1)
              .map(b => <Link a={a} b={b} leaderId={leaderId} isLabelled={voters.length <= 3} />),
          )}
          {voters.map(voter => (
            <Member voter={voter} isLeader={voter.nodeId === leaderId} />
          ))}
        </svg>
      </div>
    </Card>
  )
}
