/** What a topic's mirror state records about a cutover. The command and the nodes both read it. */
import { parseMirrorDetails, type TopicMirror } from './mirror.ts'

/** The arguments of `trimaran mirror` that continue a cutover. */
export type CutoverCommand =
  | 'promote'
  | 'promote --source-lost'
  | 'promote --cancel'
  | 'back'
  | 'back --cancel'

/** Null if no cutover is unfinished, or if the state must first be confirmed after a recovery. */
export function unfinishedCommand(
  mirror: Pick<TopicMirror, 'state' | 'details'>,
): CutoverCommand | null {
  if (mirror.state !== 'frozen' && mirror.state !== 'mirroring') return null
  const { step } = parseMirrorDetails(mirror)
  if (mirror.state === 'frozen') return step === 'cancelling' ? 'back --cancel' : 'back'
  if (step === undefined) return null
  if (step === 'failing-over') return 'promote --source-lost'
  return step === 'cancelling' ? 'promote --cancel' : 'promote'
}
