/**
 * The Overview screen. It starts with the verdict, which is the result of the cluster health check,
 * and the chain of events that led to it.
 */
import type { HealthVerdict } from '@trimaran/diagnostics/verdict'
import type { VNode } from 'preact'
import { useEffect } from 'preact/hooks'
import { type ResponseOf, useApi } from '../api.ts'
import { formatTime, pluralize, formatCoarseDuration, formatDuration } from '../format.ts'
import {
  BusyNotice,
  Card,
  classes,
  Command,
  Loaded,
  StatusIcon,
  StatusLabel,
  UserText,
  useTitle,
} from '../kit/index.ts'
import { href } from '../location.ts'
import { currentHealthVerdict } from '../verdict.ts'
import { buildTimeLabels } from '../why/steps.ts'
import { RecentIncidents, WorstGroups, WorstTopics } from './lists.tsx'
import { NodeCards } from './node-cards.tsx'

type Health = ResponseOf<'overview/health'>

const urgencies = {
  bad: 'Action required',
  warn: 'Warning',
  plain: 'Information',
  good: 'No action required',
}

/** The cluster's health status, with its cause, whether data is safe, and the remaining risk. */
function VerdictSummary({ verdict }: { readonly verdict: HealthVerdict }): VNode {
  const { severity, sinceMs, atMs, why, safe, risk, others } = verdict
  const formatElapsed = (ms: number): string =>
    ms < 10_000 ? formatCoarseDuration(ms) : formatDuration(ms)
  return (
    <div>
      <p class="row">
        <StatusLabel tone={severity}>
          <b>{urgencies[severity]}</b>
        </StatusLabel>
        <small class="num">
          {sinceMs === null
            ? `at ${formatTime(atMs)}`
            : `since ${formatTime(sinceMs)}, for ${formatElapsed(atMs - sinceMs)}`}
        </small>
      </p>
      <h1 aria-live="polite">
        <UserText>{verdict.sentence}</UserText>
      </h1>
      <p class="lead">
        {why && <UserText keepsLines>{why}</UserText>} {safe && <b>{safe}</b>}{' '}
        {risk && <UserText>{risk}</UserText>}
      </p>
      {verdict.unchecked.length > 0 && <small>Not checked: {verdict.unchecked.join('; ')}.</small>}
      {others.length > 0 && (
        <ul class="others" aria-label="Other problems">
          {others.map(other => (
            <li>
              <StatusLabel tone={other.severity}>{other.sentence}</StatusLabel>
            </li>
          ))}
        </ul>
      )}
    </div>
  )
}

const SuggestedFixes = ({ verdict }: { readonly verdict: HealthVerdict }): VNode => (
  <Card title="Suggested fix">
    <ol class="body remedies">
      {verdict.remedies.map(({ text, command }) => (
        <li>
          <UserText>{text}</UserText>
          {command !== null && <Command>{command}</Command>}
        </li>
      ))}
    </ol>
  </Card>
)

/** The most events shown in the chain of causes. */
const linksMax = 5

/** Shows the chain of causes. A long chain is shortened to its first and last events. */
function Chain({ verdict, eventCount }: Health): VNode {
  const { chain } = verdict
  // The chain may stop short of the current impact: writes are rejected as soon as the ISR is too
  // small, but that event is emitted only when a producer attempts one. In that case the cluster
  // status is appended as the last step.
  const endsEarly = verdict.severity === 'bad' && chain.at(-1)?.severity !== 'bad'
  const times = buildTimeLabels(chain)
  const isShown = (index: number): boolean => index < 2 || index >= chain.length - (linksMax - 2)
  const all = (
    <a href={href(['why'], { event: chain.at(-1)?.event.id })}>
      {eventCount > 1 ? `All ${pluralize(eventCount, 'event')}` : 'View event'} →
    </a>
  )
  return (
    <Card title="Root cause" end={all}>
      <ol class="body chain">
        {chain.map(({ event, severity, sentence, detail, isOngoing }, index) => {
          const isLast = index === chain.length - 1
          const omittedCount = index === 1 ? chain.length - linksMax : 0
          return (
            isShown(index) && (
              <li key={event.id} class={classes(chain[index + 1]?.isProbable && 'probable')}>
                <span class="rail">
                  <StatusIcon tone={severity} />
                  <time>
                    {times[index]}
                    {isLast && isOngoing && ', ongoing'}
                    {omittedCount > 0 && `, then ${omittedCount} more`}
                  </time>
                </span>
                <a href={href(['why'], { event: event.id })}>
                  {chain[index]?.isProbable && <span class="unseen">Probable effect: </span>}
                  <UserText>{sentence}</UserText>
                </a>
                {detail && (
                  <small>
                    <UserText>{detail}</UserText>
                  </small>
                )}
              </li>
            )
          )
        })}
        {endsEarly && (
          <li>
            <span class="rail">
              <StatusIcon tone="bad" />
              now
            </span>
            <b>
              <UserText>{verdict.sentence.replace(/\.$/, '')}</UserText>
            </b>
          </li>
        )}
      </ol>
    </Card>
  )
}

function HealthSummary(health: Health): VNode {
  const { verdict, lately } = health
  useTitle(verdict.label)
  const hasRemedies = verdict.remedies.length > 0
  const showsRecentIncidents = verdict.chain.length === 0 && !hasRemedies && lately.length > 0
  return (
    <>
      <section class={classes('verdict', (hasRemedies || showsRecentIncidents) && 'split')}>
        <VerdictSummary verdict={verdict} />
        {hasRemedies && <SuggestedFixes verdict={verdict} />}
        {showsRecentIncidents && <RecentIncidents incidents={lately} nowMs={verdict.atMs} />}
      </section>
      {verdict.chain.length > 0 && <Chain {...health} />}
    </>
  )
}

const groupsMax = 5

/** Each part has its own request, so that a slow one does not keep the others from updating. */
export function Overview(): VNode {
  const health = useApi('overview/health', {})
  const cluster = useApi('overview/cluster', {})
  const groups = useApi('groups', { order: 'lag', limit: groupsMax })
  useEffect(() => {
    if (health.error !== undefined || health.outdatedSinceMs !== undefined)
      currentHealthVerdict.value = undefined
    else if (health.data !== undefined) currentHealthVerdict.value = health.data.verdict
  }, [health])
  return (
    <>
      {health.data === undefined && <h1 class="unseen">Overview</h1>}
      <Loaded query={health}>{data => <HealthSummary {...data} />}</Loaded>
      <Loaded query={cluster}>
        {data => (
          <>
            <BusyNotice nodes={data.busy} />
            <NodeCards {...data} />
            <div class="halves">
              <WorstTopics {...data} />
              <WorstGroups query={groups} />
            </div>
          </>
        )}
      </Loaded>
    </>
  )
}
