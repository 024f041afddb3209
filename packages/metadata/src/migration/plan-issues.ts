/** A finding of the checks that precede an import or a mirror. */
export interface PlanIssue {
  readonly level: 'error' | 'warning' | 'info'
  readonly message: string
  /**
   * A mirror can start despite some errors: share groups need to be drained only for the promotion,
   * and the copier stops just the partitions of a recreated topic.
   */
  readonly blocksCopy: boolean
}

const issueOf =
  (level: PlanIssue['level'], blocksCopy: boolean) =>
  (message: string): PlanIssue => ({ level, blocksCopy, message })

export const planError = issueOf('error', true)
export const promotionError = issueOf('error', false)
export const planWarning = issueOf('warning', false)
export const planNote = issueOf('info', false)
