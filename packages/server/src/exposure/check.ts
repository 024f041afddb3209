/**
 * Implements `trimaran start --check` and `trimaran security check`, which evaluate a node's
 * configuration without starting it.
 */
import type { LogEvent } from '@trimaran/common'
import { loadHttpAccess, readAllowedHosts } from '../http/http-access.ts'
import { proxyService, registryService } from '@trimaran/config/http-services'
import type { ServerConfig } from '@trimaran/config/server-config'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { isOlderThanPrevious, upgradeAdvice } from '@trimaran/transport/peer-release'
import { openTlsListeners } from '@trimaran/listener/open-tls-listeners'
import { systemClock } from '@trimaran/runtime/clock'
import { readLastRelease } from '../journal/journal-owner.ts'
import { servicePolicy } from '../http-service.lazy.ts'
import { openServiceTls } from '../http-service/service-server.ts'
import {
  checkDoorsBeforeStart,
  decideExposure,
  dependsOnPeerSecurity,
  type ExposureDecision,
  openPeerAdvice,
} from './decide.ts'
import { describeDoor } from './doors.ts'
import { type Exposure, logExposure } from './exposure.ts'
import { type SecurityFinding, finding } from './protection.ts'

/** The startup warning that this check reports as an error. */
const disabledMechanismMessage = 'SASL mechanism disabled'

/** Returns the node's exposure, with the warnings of its startup. Throws BAD_CONFIG. */
export async function checkExposure(config: ServerConfig): Promise<Exposure> {
  const warnings: SecurityFinding[] = []
  const { exposure, refusals } = await loadCredentials(config, (level, message, details = {}) => {
    if ((level === 'warn' || level === 'error') && message !== disabledMechanismMessage)
      warnings.push(finding('warning', 'configuration', message, details))
  })
  const disabled = await findDisabledMechanisms(config)
  const findings = exposure.findings.map(each =>
    refusals.includes(each)
      ? { ...each, details: { ...each.details, preventsStartup: describeDoor(each) } }
      : each,
  )
  return { ...exposure, findings: [...disabled, ...findings, ...warnings] }
}

/**
 * Throws the error with which a node would reject this configuration. Otherwise returns the lines
 * of a report: the warnings that the node would log, and the verdict.
 */
export async function checkStartup(config: ServerConfig, source: string): Promise<string[]> {
  const lines: string[] = []
  const collect: LogEvent = (level, message, details = {}) => {
    if (level === 'warn' || level === 'error')
      lines.push(`warning: ${message} ${JSON.stringify(details)}`)
  }
  await checkDoorsBeforeStart(config)
  logExposure((await loadCredentials(config, collect)).exposure, collect)
  // Controllers that are down, and nodes that the file does not name, could not be asked.
  if (dependsOnPeerSecurity(config))
    collect(
      'warn',
      'this node will not link to nodes whose links are not secured',
      openPeerAdvice(config),
    )
  for (const mechanism of [...config.sasl.values()].flatMap(({ mechanisms }) => mechanisms)) {
    if (mechanism.name !== 'OAUTHBEARER') continue
    const { checkTokenVerifier } = await import('@trimaran/listener/token-verifier')
    await checkTokenVerifier(mechanism.bearer, systemClock)
  }
  await checkLastRelease(config, collect)
  return [...lines, `The configuration will start (${source}).`]
}

/** This is no error, because the node can still be upgraded together with all others. */
async function checkLastRelease(
  { dataDirectory }: ServerConfig,
  logEvent: LogEvent,
): Promise<void> {
  try {
    const release = await readLastRelease(dataDirectory)
    if (release !== null && isOlderThanPrevious(release))
      logEvent('warn', 'a rolling upgrade is not possible from the release of this node', {
        release,
        hint: upgradeAdvice,
      })
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error
    logEvent('warn', 'cannot read which release this node runs', { reason: error.message })
  }
}

/**
 * Loads key stores and secrets as startup does. It opens neither a socket nor the data directory.
 */
async function loadCredentials(
  config: ServerConfig,
  logEvent: LogEvent,
): Promise<ExposureDecision> {
  for (const { level, message, fields } of config.notices) logEvent(level, message, fields)
  const http = config.httpListener === null ? null : await loadHttpAccess(config, logEvent)
  http?.https?.close()
  const tls = await openTlsListeners(config, logEvent)
  tls?.close()
  const decision = await decideExposure(config)
  const authenticator = await openLinkAuthenticator(config, logEvent, decision.links)
  authenticator?.close()
  for (const service of [registryService, proxyService]) {
    if (config[`${service.name}Listener`] === null) continue
    readAllowedHosts(config)
    const https = await openServiceTls(config, servicePolicy(config, service), logEvent)
    https?.close()
  }
  return decision
}

/** A node may start with these, so this check is the only one that fails before a deployment. */
async function findDisabledMechanisms({ sasl }: ServerConfig): Promise<SecurityFinding[]> {
  const findings: SecurityFinding[] = []
  for (const [listener, { mechanisms, disabled }] of sasl) {
    const report = (message: string, mechanism: string, reason: string): void =>
      void findings.push(
        finding('error', 'mechanism-disabled', message, { listener, mechanism, reason }),
      )
    for (const { name, reason } of disabled) report(disabledMechanismMessage, name, reason)
    for (const mechanism of mechanisms) {
      if (mechanism.name !== 'OAUTHBEARER') continue
      const { findKeyFileProblem } = await import('@trimaran/listener/token-verifier')
      const problem = await findKeyFileProblem(mechanism.bearer)
      if (problem !== null) report('cannot load OAUTHBEARER keys', mechanism.name, problem)
    }
  }
  return findings
}
