import { mistakeLabel } from '@trimaran/common/table-filter'
import type { VNode } from 'preact'
import { StatusLabel } from '../kit/index.ts'

/** Marks a stored ACL, user or quota whose name cannot match what it appears to name. */
export const Mistake = ({ reason }: { readonly reason: string | null | undefined }): VNode | null =>
  reason ? (
    <div style={{ whiteSpace: 'normal' }}>
      <StatusLabel tone="warn">{mistakeLabel(reason)}</StatusLabel>
    </div>
  ) : null
