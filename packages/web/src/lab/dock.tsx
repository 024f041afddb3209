/**
 * The controls of `trimaran lab`, which injects faults into a temporary cluster under load. They
 * are docked below every screen.
 */
import type { LabAction, LabState, LessonState, LoadSettings } from '@trimaran/console/lab'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { asApiError, runAction, useApi, type ActionPath, type InputOf } from '../api.ts'
import { formatNumber } from '../format.ts'
import { SegmentedControl, classes, Menu, Notice, Select, toast } from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'

const runLabAction = <P extends ActionPath>(path: P, input: InputOf<P>): void =>
  void runAction(path, input).catch((error: unknown) => toast(asApiError(error).message, 'bad'))

const labels: Readonly<Record<LabAction, string>> = {
  kill: 'Kill',
  stop: 'Stop',
  start: 'Start',
  pause: 'Pause',
  resume: 'Resume',
  cut: 'Isolate',
  reconnect: 'Reconnect',
  'slow-disk': 'Slow disk',
  'fill-disk': 'Fill disk',
  'repair-disk': 'Repair disk',
}

/** A fault and its recovery action share a slot, so that buttons do not shift under the pointer. */
const buttonSlots: readonly (readonly [fault: LabAction, recovery?: LabAction])[] = [
  ['kill', 'start'],
  ['stop'],
  ['pause', 'resume'],
  ['cut', 'reconnect'],
]

function Faults({ lab }: { readonly lab: LabState }): VNode {
  const [node, choose] = useState(1)
  const validActions = lab.nodes.find(({ id }) => id === node)?.can ?? []
  const button = (action: LabAction, isRecovery = false): VNode => (
    <button
      type="button"
      class={classes(isRecovery && 'main')}
      disabled={lab.busyWith !== null || !validActions.includes(action)}
      onClick={() => runLabAction('actions/lab-act', { action, node })}
    >
      {labels[action]}
    </button>
  )
  const options = lab.nodes.map(({ id }) => [id, `Node ${id}`] as const)
  return (
    <>
      <SegmentedControl label="Target node" value={node} options={options} onChange={choose} />
      <div class="row">
        {buttonSlots.map(([fault, recovery]) =>
          recovery && validActions.includes(recovery) ? button(recovery, true) : button(fault),
        )}
        {validActions.includes('repair-disk') ? (
          button('repair-disk', true)
        ) : (
          <Menu label="Disk">
            {button('slow-disk')}
            {button('fill-disk')}
          </Menu>
        )}
      </div>
    </>
  )
}

function Load({ pace }: { readonly pace: LoadSettings }): VNode {
  const rates = [...new Set([0, 6, 60, 600, pace.recordsPerSecond])].sort((a, b) => a - b)
  return (
    <div class="row">
      <Select
        label="Load"
        value={pace.recordsPerSecond}
        options={rates.map(rate => [rate, rate === 0 ? 'none' : `${formatNumber(rate)} records/s`])}
        onChange={recordsPerSecond =>
          runLabAction('actions/lab-pace', { ...pace, recordsPerSecond })
        }
      />
      <Select<LoadSettings['acks']>
        label="acks"
        value={pace.acks}
        options={[
          ['all', 'all'],
          ['1', '1'],
        ]}
        onChange={acks => runLabAction('actions/lab-pace', { ...pace, acks })}
      />
    </div>
  )
}

function Lesson({
  lesson,
  busyWith,
}: {
  readonly lesson: LessonState
  readonly busyWith: string | null
}): VNode {
  return (
    <div class="lesson">
      <b>
        {lesson.title}{' '}
        <small>
          {lesson.step} of {lesson.steps}
        </small>
      </b>
      <p aria-live="polite">{lesson.text}</p>
      {lesson.button === null ? (
        <a href={href(['why'])}>See what happened</a>
      ) : (
        <button
          type="button"
          class="main"
          disabled={busyWith !== null}
          onClick={() => runLabAction('actions/lab-step', {})}
        >
          {busyWith === null ? lesson.button : `${lesson.button}…`}
        </button>
      )}
      <button
        type="button"
        disabled={busyWith !== null}
        onClick={() => runLabAction('actions/lab-mend', {})}
      >
        {lesson.button === null ? 'Close' : 'Leave'}
      </button>
    </div>
  )
}

function Lessons({ lab }: { readonly lab: LabState }): VNode {
  const startLesson = (number: number): void => {
    runLabAction('actions/lab-lesson', { number })
    navigateTo(href(['topics', lab.topic, 'replicas'], { partition: 0 }))
  }
  return (
    <Menu
      label={
        lab.lesson === null ? 'Lessons' : `Lesson ${lab.lesson.number} of ${lab.lessons.length}`
      }
    >
      {lab.lessons.map((title, at) => (
        <button type="button" disabled={lab.busyWith !== null} onClick={() => startLesson(at + 1)}>
          {at + 1}. {title}
        </button>
      ))}
      <button
        type="button"
        disabled={lab.busyWith !== null}
        onClick={() => runLabAction('actions/lab-mend', {})}
      >
        Clear all faults
      </button>
    </Menu>
  )
}

export function Dock(): VNode | null {
  const { data: lab } = useApi('lab', {}, { pollIntervalMs: 300 })
  if (lab === undefined) return null
  const { acknowledged, lost, duplicated } = lab.tally
  const counter = (value: number, word: string, isBad = value > 0): VNode => (
    <span class={isBad ? 'bad' : 'soft'}>
      <b class="num">{formatNumber(value)}</b> {word}
    </span>
  )
  return (
    <aside class="dock" aria-label="Lab">
      {lab.lesson !== null && <Lesson lesson={lab.lesson} busyWith={lab.busyWith} />}
      {lab.failure !== null && (
        <div class="lesson">
          <Notice tone="bad">{lab.failure}</Notice>
        </div>
      )}
      <b>Lab</b>
      <Faults lab={lab} />
      <Load pace={lab.pace} />
      <small role="status">
        {lab.lesson === null && lab.busyWith !== null && `${lab.busyWith}…`}
      </small>
      <div class="row end tally">
        {counter(acknowledged, 'acknowledged', false)}
        {counter(lost, 'lost')}
        {counter(duplicated, 'duplicated')}
      </div>
      <Lessons lab={lab} />
    </aside>
  )
}
