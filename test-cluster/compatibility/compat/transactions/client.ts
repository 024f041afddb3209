/** The operations that the transaction tests need from every client. */
export interface TransactionalClient {
  /**
   * Begins a transaction and writes the first value to partition 0, the second to partition 1, and
   * so on. `producer` names an instance, which is created with the transactional id at its first
   * use.
   */
  begin(command: {
    producer: string
    id: string
    topic: string
    values: string[]
  }): Promise<unknown>
  end(command: { producer: string; isCommit: boolean }): Promise<unknown>
  /**
   * Joins the group `id`, and copies its next record to partition 0, with the offset in the same
   * transaction.
   */
  copy(command: { id: string; source: string; topic: string; isCommit: boolean }): Promise<unknown>
  /** Reads with read_committed from the beginning, until it has at least so many values. */
  read(command: { topic: string; count: number }): Promise<string[]>
  close(): Promise<unknown>
}
