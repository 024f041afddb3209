/**
 * The routes of `trimaran lab`, an interactive tutorial that injects faults into a temporary
 * cluster under load. Nodes never serve them: the lab is a separate program.
 */
import { type Fields, type Input, integer, oneOf } from './input.ts'
import { action, get } from './route.ts'

export const labActions = [
  'kill',
  'stop',
  'start',
  'pause',
  'resume',
  // Isolates a node from the others.
  'cut',
  'reconnect',
  'slow-disk',
  'fill-disk',
  'repair-disk',
] as const
export type LabAction = (typeof labActions)[number]

/** The load that the lab's producer generates. */
export interface LoadSettings {
  readonly recordsPerSecond: number
  readonly acks: 'all' | '1'
}

/** The record counts of the lab's delivery check. */
export interface DeliveryCounts {
  readonly acknowledged: number
  readonly lost: number
  readonly duplicated: number
}

export interface LessonState {
  readonly number: number
  readonly title: string
  readonly step: number
  readonly steps: number
  /** The instructions for the next step, or the summary at the end of the lesson. */
  readonly text: string
  /** Null at the end. */
  readonly button: string | null
  /** The event of the lesson's last fault, whose effects the Why screen shows. */
  readonly eventId: string | null
}

export interface LabState {
  readonly topic: string
  /** The lab's nodes. `can` lists the actions that are valid in the node's current state. */
  readonly nodes: readonly {
    readonly id: number
    readonly faults: readonly string[]
    readonly can: readonly LabAction[]
  }[]
  /** `pace` is the generated load, and `tally` the counts of the delivery check. */
  readonly pace: LoadSettings
  readonly tally: DeliveryCounts
  readonly lessons: readonly string[]
  readonly lesson: LessonState | null
  /** Why the last lesson ended early. The next lesson or `revertFaults` clears it. */
  readonly interruption: string | null
  /** The operation in progress. The lab runs one at a time. */
  readonly busyWith: string | null
  /** The error of the last operation, if it failed. */
  readonly failure: string | null
}

/**
 * The methods return immediately, and `state` reports progress. They throw if the operation is
 * invalid in the current state.
 */
export interface LabControls {
  readonly state: LabState
  runAction(action: LabAction, node: number): void
  setLoad(pace: LoadSettings): void
  beginLesson(number: number): void
  nextStep(): void
  /** Ends the lesson and clears all faults. */
  revertFaults(): void
}

export const recordsPerSecondMax = 5000

/** Lab actions need no permissions or confirmation, since the cluster is disposable. */
const labAction = <F extends Fields>(input: F, execute: (input: Input<F>) => void) =>
  action({
    input,
    permissions: () => [],
    preview: async () => ({
      sentences: ["This changes the lab's temporary cluster."],
      command: '',
    }),
    run: async (_, given) => {
      execute(given)
      return { sentence: 'The lab has started the operation.' }
    },
  })

export const labRoutes = (lab: LabControls) => ({
  lab: get({ input: {}, handle: async () => lab.state }),
  'actions/lab-act': labAction({ action: oneOf(...labActions), node: integer() }, given =>
    lab.runAction(given.action, given.node),
  ),
  'actions/lab-pace': labAction(
    { recordsPerSecond: integer({ max: recordsPerSecondMax }), acks: oneOf('all', '1') },
    pace => lab.setLoad(pace),
  ),
  'actions/lab-lesson': labAction({ number: integer() }, ({ number }) => lab.beginLesson(number)),
  'actions/lab-step': labAction({}, () => lab.nextStep()),
  'actions/lab-mend': labAction({}, () => lab.revertFaults()),
})
