/** Tick and label placement for the timeline. */

const secondMs = 1000
const stepsMs = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400,
  172_800, 432_000, 864_000,
].map(seconds => seconds * secondMs)

/** Returns at most about `countMax` ticks, at round times in the browser's time zone. */
export function computeTicks(
  fromMs: number,
  toMs: number,
  countMax: number,
): { stepMs: number; times: number[] } {
  const minStepMs = (toMs - fromMs) / Math.max(1, countMax)
  const stepMs =
    stepsMs.find(each => each >= minStepMs) ?? Math.ceil(minStepMs / 86_400_000) * 86_400_000
  const zoneMs = new Date(toMs).getTimezoneOffset() * 60_000
  const times: number[] = []
  for (
    let time = Math.ceil((fromMs - zoneMs) / stepMs) * stepMs + zoneMs;
    time <= toMs;
    time += stepMs
  )
    times.push(time)
  return { stepMs, times }
}

export interface LabelRequest {
  readonly x: number
  /**
   * Set for an event with a duration: the x coordinate where it ends. Its label is placed inside
   * that span, or before it with an arrow.
   */
  readonly endX?: number
  readonly label: string
}

export interface Label {
  readonly x: number
  readonly text: string
  readonly isLeft: boolean
}

/** A generous estimate of the average character width at 12 px. */
export const characterPx = 6.3
const gapPx = 12
const charactersMin = 10

/**
 * Places labels in priority order, avoiding dots and labels already placed. Returns null for a
 * label that does not fit.
 */
export function placeLabels(requests: readonly LabelRequest[], width: number): (Label | null)[] {
  const taken: (readonly [from: number, to: number])[] = []
  return requests.map(({ x, endX = width, label }, index) => {
    const dots = requests.flatMap(other =>
      Math.abs(other.x - x) > gapPx / 2 ? [[other.x - 5, other.x + 5] as const] : [],
    )
    const obstacles = [...taken, ...dots]
    const [right, left] = [x + gapPx, x - gapPx]
    const spaceRight =
      Math.min(endX, ...obstacles.map(([from, to]) => (to > x + 5 ? from - 4 : width))) - right
    const spaceLeft =
      left - Math.max(0, ...obstacles.map(([from, to]) => (from < x - 5 ? to + 4 : 0)))
    const characters = [...label]
    const isLeft =
      spaceRight < Math.min(characters.length, 3 * charactersMin) * characterPx &&
      spaceLeft > spaceRight
    const suffix = isLeft && requests[index]?.endX !== undefined ? ' →' : ''
    const fitting = Math.floor((isLeft ? spaceLeft : spaceRight) / characterPx) - suffix.length
    if (fitting < Math.min(characters.length, charactersMin)) return null
    const text =
      (fitting < characters.length
        ? `${characters
            .slice(0, fitting - 1)
            .join('')
            .trimEnd()}…`
        : label) + suffix
    const length = [...text].length * characterPx
    taken.push(isLeft ? [left - length, left] : [right, right + length])
    return { x: isLeft ? left : right, text, isLeft }
  })
}
