/** Shows an incident as a tree of causes and effects, in which each step is one cluster event. */
import type { Incident, IncidentStep } from '@trimaran/diagnostics/incidents'
import { formatPartitionList } from '@trimaran/diagnostics/format'
import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { formatNumber } from '../format.ts'
import {
  Card,
  classes,
  Command,
  CopyLink,
  DescriptionList,
  StatusIcon,
  Tag,
  Time,
  UserText,
} from '../kit/index.ts'
import { href, hrefWith } from '../location.ts'
import { computeCauseIndexes, buildGuideLines, buildTimeLabels } from './steps.ts'

/** The maximum indentation level, which leaves space for the text of deeper steps. */
const depthMax = 9

const Hints = (): VNode => (
  <small class="hints" aria-hidden="true">
    <kbd>↑</kbd> <kbd>↓</kbd> select <kbd>←</kbd> cause <kbd>→</kbd> effects
  </small>
)

interface GuidesProps {
  readonly step: IncidentStep
  readonly lines: readonly boolean[]
  readonly hasEffects: boolean
}

const Guides = ({ step, lines, hasEffects }: GuidesProps): VNode => (
  <span class="guides">
    {lines.slice(-depthMax).map((continues, level, all) => (
      <i
        class={classes(
          continues && 'through',
          level === all.length - 1 && 'branch',
          step.isProbable && 'probable',
        )}
      />
    ))}
    <span class={classes(hasEffects && 'stem')}>
      <StatusIcon tone={step.severity} />
    </span>
  </span>
)

interface TreeProps {
  readonly incident: Incident
  readonly chosen: IncidentStep
  readonly onSelect: (eventId: string) => void
  readonly foot: string
}

export function Tree({ incident, chosen, onSelect, foot }: TreeProps): VNode {
  const { steps } = incident
  const causes = computeCauseIndexes(steps)
  const [times, lines] = [buildTimeLabels(steps), buildGuideLines(steps)]
  const at = steps.indexOf(chosen)
  const list = useRef<HTMLOListElement>(null)
  useEffect(() => {
    if (list.current?.contains(document.activeElement))
      list.current.querySelector<HTMLElement>('.chosen')?.focus()
  }, [chosen.event.id])
  const onKeyDown = (event: KeyboardEvent): void => {
    const targets = {
      ArrowUp: at - 1,
      ArrowDown: at + 1,
      ArrowLeft: causes[at],
      ArrowRight: causes.indexOf(at),
      Home: 0,
      End: steps.length - 1,
    }
    if (!(event.key in targets) || event.altKey || event.metaKey) return
    event.preventDefault()
    const step = steps[targets[event.key as keyof typeof targets] ?? -1]
    if (step !== undefined) onSelect(step.event.id)
  }
  const tags = incident.isOngoing && <Tag tone={incident.severity}>ongoing</Tag>
  return (
    <Card title={incident.title} tags={tags} end={steps.length > 1 && <Hints />} foot={foot}>
      <ol
        ref={list}
        class="cause-tree"
        role="tree"
        aria-label="Causes and effects"
        onKeyDown={onKeyDown}
      >
        {steps.map((step, index) => (
          <li
            key={step.event.id}
            role="treeitem"
            aria-level={step.depth + 1}
            aria-selected={step === chosen}
            tabIndex={step === chosen ? 0 : -1}
            class={classes(
              step === chosen && 'chosen',
              step.event.id === incident.mainId && 'main',
            )}
            onClick={() => onSelect(step.event.id)}
          >
            <time>{times[index]}</time>
            <Guides step={step} lines={lines[index] ?? []} hasEffects={causes.includes(index)} />
            <p>
              <UserText>{step.sentence}</UserText> {step.isProbable && <Tag>probable effect</Tag>}
              {step.omitted > 0 && <Tag>{`and ${formatNumber(step.omitted)} similar`}</Tag>}
            </p>
            <small
              class={classes(
                step.severity === 'bad' &&
                  step.isOngoing &&
                  step.event.kind !== 'node.away' &&
                  'bad',
              )}
            >
              <UserText>{step.detail ?? ''}</UserText>
            </small>
          </li>
        ))}
      </ol>
    </Card>
  )
}

function CauseText({
  step,
  cause,
}: {
  readonly step: IncidentStep
  readonly cause: IncidentStep | undefined
}): VNode {
  if (cause !== undefined)
    return (
      <>
        {step.isProbable && 'Probably: '}
        <a href={hrefWith({ event: cause.event.id })}>
          <UserText>{cause.sentence}</UserText>
        </a>
        .
      </>
    )
  if (step.event.by !== null) return <UserText>{`Requested by ${step.event.by}.`}</UserText>
  return (
    <>
      {step.event.cause === null
        ? 'No earlier cause is recorded.'
        : 'The cause is not in any journal that is currently available.'}
    </>
  )
}

function Partitions({
  topics,
}: {
  readonly topics: NonNullable<IncidentStep['event']['about']['topics']>
}): VNode {
  const first = <UserText>{formatPartitionList(topics, 4)}</UserText>
  if (topics.length <= 4) return first
  return (
    <details>
      <summary>{first}</summary>
      <UserText>{formatPartitionList(topics, 1000)}</UserText>
    </details>
  )
}

interface DetailProps {
  readonly incident: Incident
  readonly step: IncidentStep
  /** `trimaran why` with the address of the cluster. */
  readonly command: string
}

export function Detail({ incident: { steps }, step, command }: DetailProps): VNode {
  const { event } = step
  const { topics = [], group, transactionalId } = event.about
  const cause = steps[computeCauseIndexes(steps)[steps.indexOf(step)] ?? -1]
  // The ID of an event from the metadata log starts with `m` and its offset.
  const offset = /^m(\d+)\./.exec(event.id)?.[1]
  return (
    <section class="card detail" aria-label="Selected event">
      <div class="head">
        <span class="tag mono">
          <UserText>{event.kind}</UserText>
        </span>
        <small>
          <Time ms={event.time} precision="ms" />
        </small>
        <span class="end">
          <CopyLink to={hrefWith({ event: event.id })} />
        </span>
      </div>
      <div class="body stack">
        <h2 class="large">
          <UserText>{`${step.sentence}.`}</UserText>
        </h2>
        <DescriptionList
          facts={[
            ['Cause', <CauseText step={step} cause={cause} />],
            ['Rule', step.rule],
            ['Data loss', step.loss],
            ['Impact', step.cost],
            [
              topics.some(topic => topic.partitions) ? 'Partitions' : 'Topics',
              topics.length > 0 && <Partitions topics={topics} />,
            ],
            [
              'Group',
              group !== undefined && (
                <a href={href(['groups', group])}>
                  <UserText>{group}</UserText>
                </a>
              ),
            ],
            ['Transaction', transactionalId],
            offset === undefined || event.kind === 'node.away'
              ? ['Reported by', `Node ${event.node}`]
              : ['Decided by', `Node ${event.node}, at metadata offset ${formatNumber(offset)}`],
            ['Next step', step.next],
          ]}
        />
        <details>
          <summary class="note">Event JSON</summary>
          <pre class="event" tabIndex={0}>
            <UserText keepsLines>{JSON.stringify(event, null, 2).slice(0, 20_000)}</UserText>
          </pre>
        </details>
        {/^[\w.-]+$/.test(event.id) && <Command>{`${command} --event ${event.id}`}</Command>}
      </div>
    </section>
  )
}
