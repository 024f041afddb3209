/** The routes of `trimaran lab`. No node serves them: the lab is a program of its own, with a cluster of its own. */
import { type Fields, type Input, integer, oneOf } from './input.ts'
import { action, get } from './route.ts'

export const labActions = [
  'kill',
  'stop',
  'start',
  'pause',
  'resume',
  'cut',
  'reconnect',
  'slow-disk',
  'fill-disk',
  'repair-disk',
] as const
export type LabAction = (typeof labActions)[number]

export interface Pace {
  readonly recordsPerSecond: number
  readonly acks: 'all' | '1'
}

export interface Tally {
  readonly acknowledged: number
  readonly lost: number
  readonly duplicated: number
}

export interface LessonState {
  readonly number: number
  readonly title: string
  readonly step: number
  readonly steps: number
  /** What the student reads: the next step, or at the end what happened. */
  readonly text: string
  /** Null at the end. */
  readonly button: string | null
  /** When it began, so that the page can show the events since then. */
  readonly sinceMs: number
}

export interface LabState {
  readonly topic: string
  /** `can` lists what makes sense for the node now. */
  readonly nodes: readonly {
    readonly id: number
    readonly faults: readonly string[]
    readonly can: readonly LabAction[]
  }[]
  readonly pace: Pace
  readonly tally: Tally
  readonly lessons: readonly string[]
  readonly lesson: LessonState | null
  /** What the lab is busy with. It does one thing at a time. */
  readonly busyWith: string | null
  /** Why the last thing that it did has failed. */
  readonly failure: string | null
}

/** The calls return at once; `state` shows how the work goes. They throw what makes no sense now. */
export interface LabControls {
  readonly state: LabState
  act(action: LabAction, node: number): void
  setPace(pace: Pace): void
  beginLesson(number: number): void
  nextStep(): void
  /** Ends the lesson and every fault. */
  mend(): void
}

export const recordsPerSecondMax = 5000

/** The lab's buttons act at once, since its cluster is there to be broken. */
const button = <F extends Fields>(input: F, press: (input: Input<F>) => void) =>
  action({
    input,
    needs: () => [],
    preview: async () => ({
      sentences: ["This changes the lab's throw-away cluster."],
      command: '',
    }),
    run: async (_, given) => {
      press(given)
      return { sentence: 'The lab has begun with it.' }
    },
  })

export const labRoutes = (lab: LabControls) => ({
  lab: get({ input: {}, answer: async () => lab.state }),
  'actions/lab-act': button({ action: oneOf(...labActions), node: integer() }, given =>
    lab.act(given.action, given.node),
  ),
  'actions/lab-pace': button(
    { recordsPerSecond: integer({ max: recordsPerSecondMax }), acks: oneOf('all', '1') },
    pace => lab.setPace(pace),
  ),
  'actions/lab-lesson': button({ number: integer() }, ({ number }) => lab.beginLesson(number)),
  'actions/lab-step': button({}, () => lab.nextStep()),
  'actions/lab-mend': button({}, () => lab.mend()),
})
