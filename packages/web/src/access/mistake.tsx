import type { VNode } from 'preact'
import { StatusLabel } from '../kit/index.ts'

/** Marks a stored ACL, user or quota whose name cannot match what it appears to name. */
export const Mistake = ({ reason }: { readonly reason: string | null | undefined }): VNode | null =>
  reason ? (
    <div style={{ whiteSpace: 'normal' }}>
      <StatusLabel tone="warn">{`Unlikely to match: ${reason}.`}</StatusLabel>
    </div>
  ) : null
