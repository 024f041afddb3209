/**
 * The controls of `trimaran lab`, which injects faults into a temporary cluster under load. They
 * are docked below every screen.
 */
import type { LabAction, LabState, LessonState, LoadSettings } from '@trimaran/console/lab'
import type { ComponentChildren, RefObject, VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { asApiError, runAction, useApi, type ActionPath, type InputOf } from '../api.ts'
import { formatNumber } from '../format.ts'
import { SegmentedControl, classes, Menu, Notice, Select, toast } from '../kit/index.ts'
import { navigateTo, href } from '../location.ts'

const runLabAction = <P extends ActionPath>(path: P, input: InputOf<P>): void =>
  void runAction(path, input).catch((error: unknown) => toast(asApiError(error).message, 'bad'))

const clearFaults = (): void => runLabAction('actions/lab-mend', {})

interface ButtonProps {
  readonly isMain?: boolean
  readonly isDisabled: boolean
  readonly onClick: () => void
  readonly children: ComponentChildren
}

/** Every press disables the buttons for a moment, and the `disabled` attribute drops the focus. */
const Button = ({ isMain, isDisabled, onClick, children }: ButtonProps): VNode => (
  <button
    type="button"
    class={classes(isMain && 'main')}
    aria-disabled={isDisabled}
    onClick={isDisabled ? undefined : onClick}
  >
    {children}
  </button>
)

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
    <Button
      isMain={isRecovery}
      isDisabled={lab.busyWith !== null || !validActions.includes(action)}
      onClick={() => runLabAction('actions/lab-act', { action, node })}
    >
      {labels[action]}
    </Button>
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
  isBusy,
}: {
  readonly lesson: LessonState
  readonly isBusy: boolean
}): VNode {
  return (
    <div class="lesson">
      <b>
        {lesson.number}. {lesson.title}{' '}
        <small>
          step {lesson.step} of {lesson.steps}
        </small>
      </b>
      <p aria-live="polite">{lesson.text}</p>
      {lesson.button === null ? (
        <a href={href(['why'], { event: lesson.eventId })}>See what happened</a>
      ) : (
        <Button isMain isDisabled={isBusy} onClick={() => runLabAction('actions/lab-step', {})}>
          {isBusy ? `${lesson.button}…` : lesson.button}
        </Button>
      )}
      <Button isDisabled={isBusy} onClick={clearFaults}>
        {lesson.button === null ? 'Close' : 'Leave'}
      </Button>
    </div>
  )
}

function Lessons({ lab }: { readonly lab: LabState }): VNode {
  const isBusy = lab.busyWith !== null
  const startLesson = (number: number): void => {
    runLabAction('actions/lab-lesson', { number })
    navigateTo(href(['topics', lab.topic, 'replicas'], { partition: 0 }))
  }
  return (
    <Menu label="Lessons" class="lessons">
      {lab.lessons.map((title, at) => (
        <Button isDisabled={isBusy} onClick={() => startLesson(at + 1)}>
          {at + 1}. {title}
        </Button>
      ))}
      <Button isDisabled={isBusy} onClick={clearFaults}>
        Clear all faults
      </Button>
    </Menu>
  )
}

/**
 * If the focus is in the dock, moves it to what comes next when a lesson begins or the focused
 * control is removed. The dock is last on the page, so it takes many key presses to get back.
 */
function useDockFocus(lessonNumber: number | undefined): RefObject<HTMLElement | null> {
  const dock = useRef<HTMLElement>(null)
  const hadFocus = dock.current?.contains(document.activeElement) === true
  const focusNext = (): void =>
    dock.current
      ?.querySelector<HTMLElement>('.lesson :is(a, button), .main, .lessons')
      ?.focus({ preventScroll: true })
  useLayoutEffect(() => {
    if (hadFocus && lessonNumber !== undefined) focusNext()
  }, [lessonNumber])
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body) focusNext()
  })
  return dock
}

export function Dock(): VNode | null {
  const { data: lab } = useApi('lab', {}, { pollIntervalMs: 300 })
  const dock = useDockFocus(lab?.lesson?.number)
  if (lab === undefined) return null
  const isBusy = lab.busyWith !== null
  const { acknowledged, lost, duplicated } = lab.tally
  const counter = (value: number, word: string, isBad = value > 0): VNode => (
    <span class={isBad ? 'bad' : 'soft'}>
      <b class="num">{formatNumber(value)}</b> {word}
    </span>
  )
  return (
    <aside ref={dock} class="dock" aria-label="Lab">
      <div class="guide">
        {lab.lesson !== null && <Lesson lesson={lab.lesson} isBusy={isBusy} />}
        {lab.interruption !== null && (
          <div class="lesson" role="status">
            <Notice tone="warn">{lab.interruption}</Notice>
            <Button isDisabled={isBusy} onClick={clearFaults}>
              Clear all faults
            </Button>
          </div>
        )}
        {lab.failure !== null && (
          <div class="lesson">
            <Notice tone="bad">{lab.failure}</Notice>
          </div>
        )}
      </div>
      <div class="controls">
        <Faults lab={lab} />
        <Load pace={lab.pace} />
        <small role="status">{lab.lesson === null && isBusy && `${lab.busyWith}…`}</small>
        <div class="row end tally">
          {counter(acknowledged, 'acknowledged', false)}
          {counter(lost, 'lost')}
          {counter(duplicated, 'duplicated')}
        </div>
        <Lessons lab={lab} />
      </div>
    </aside>
  )
}
