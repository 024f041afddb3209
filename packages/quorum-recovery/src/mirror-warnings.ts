import { type Image, needsConfirmation } from '@trimaran/metadata'

/** It names no topics, because its readers may not be authorized to see them. */
const warning =
  'Mirrored topics are read-only after a quorum recovery. Run "trimaran mirror recover", or "trimaran mirror finish" if they were promoted and the source is retired.'

export const mirrorWarnings = ({ topicsById }: Image): string[] =>
  [...topicsById.values()].some(({ mirror }) => mirror && needsConfirmation(mirror))
    ? [warning]
    : []
