/** Runs the steps of the snapshot codec without interruption, which a node never does. */
import { type Offset, runToCompletion } from '@trimaran/common'
import {
  decodeSnapshotInSteps,
  type Delta,
  deltaBetweenInSteps,
  encodeSnapshotInSlices,
  type Image,
} from '@trimaran/metadata'

export const encodeSnapshot = (image: Image): Uint8Array =>
  runToCompletion(encodeSnapshotInSlices(image, Infinity))

export const decodeSnapshot = (bytes: Uint8Array, endOffset: Offset): Image =>
  runToCompletion(decodeSnapshotInSteps(bytes, endOffset))

export const deltaBetween = (from: Image, to: Image): Delta =>
  runToCompletion(deltaBetweenInSteps(from, to))
