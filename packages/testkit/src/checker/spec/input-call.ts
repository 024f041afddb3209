/** Makes one attempt to give a record to the application, over HTTP or through a command. */
import type { Buffer } from 'node:buffer'
import { validateHeaderValue } from 'node:http'
import { HttpClient } from '@trimaran/security/http-client'
import { describeHttpError, HttpTimeoutError } from '@trimaran/security/http-errors'
import { CommandError } from '../process/command-error.ts'
import { parseContent } from '../../cluster/records/record.ts'
import { runHelper, type ScenarioContext } from './scenario-context.ts'
import type { CallInput, CommandLine, HttpTarget } from './spec-types.ts'
import { expandVariables } from './variables.ts'

export interface Attempt {
  /** Only `undelivered` proves that the call had no effect. A `rejected` call is not retried. */
  readonly result: 'acknowledged' | 'undelivered' | 'rejected' | 'unknown'
  readonly description: string
  readonly hasTimedOut?: boolean
}

/** The exit code of curl if it cannot connect. */
const undeliveredExitCode = 7
/** Request Timeout, Too Early and Too Many Requests. */
const retriableStatuses = [408, 425, 429]
/** Outlasts a failover, during which a service may hold its response. */
const responseTimeoutMs = 30_000
const shownCharactersMax = 300

async function callCommand(
  command: CommandLine,
  body: Buffer,
  context: ScenarioContext,
): Promise<Attempt> {
  try {
    await runHelper(command, context, body.toString())
    return { result: 'acknowledged', description: '' }
  } catch (error) {
    if (!(error instanceof CommandError) || !['failed', 'timeout'].includes(error.reason))
      throw error
    const result = error.exitCode === undeliveredExitCode ? 'undelivered' : 'unknown'
    return { result, description: error.message, hasTimedOut: error.reason === 'timeout' }
  }
}

function resultOf(status: number): Attempt['result'] {
  if (status < 300) return 'acknowledged'
  return status >= 500 || retriableStatuses.includes(status) ? 'unknown' : 'rejected'
}

async function callUrl(
  target: HttpTarget,
  body: Buffer,
  context: ScenarioContext,
): Promise<Attempt> {
  const { variables, signal, cluster } = context
  const url = new URL(expandVariables(target.url, variables))
  const name = `${target.method} ${url.origin}${url.pathname}`
  const headers: Record<string, string> = {
    'content-type': parseContent(body) ? 'application/json' : 'text/plain',
    'content-length': String(body.length),
  }
  for (const [header, value] of Object.entries(target.headers)) {
    const expanded = expandVariables(value, variables)
    validateHeaderValue(header, expanded)
    headers[header.toLowerCase()] = expanded
  }
  // With a new, direct connection for each call, a failure to connect proves that nothing was sent.
  const timeoutMs = Math.ceil(Math.min(responseTimeoutMs, cluster.waitMs))
  const client = new HttpClient({ timeoutMs, isDirect: true })
  let result: Attempt['result'] = 'undelivered'
  const onConnect = (): void => void (result = 'unknown')
  const request = { url, method: target.method, headers, body, signal, onConnect }
  try {
    return await client.stream(request, async response => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (chunk: string) => (text = (text + chunk).slice(0, shownCharactersMax)))
      // The status decides the result, even if the body is incomplete.
      await new Promise(resolve => response.on('close', resolve))
      const { statusCode = 500 } = response
      const description = `${name} returned ${statusCode} ${text}`.trim()
      return { result: resultOf(statusCode), description }
    })
  } catch (error) {
    const hasTimedOut = error instanceof HttpTimeoutError
    const cause = hasTimedOut ? 'no response' : describeHttpError(error)
    return { result, description: `${name} failed: ${cause}`, hasTimedOut }
  }
}

export const callApplication = (
  target: CallInput['target'],
  body: Buffer,
  context: ScenarioContext,
): Promise<Attempt> =>
  'url' in target ? callUrl(target, body, context) : callCommand(target.command, body, context)
