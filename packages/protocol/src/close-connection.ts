/** Closes the connection without a response. The rest of the node is unaffected. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection'
}
