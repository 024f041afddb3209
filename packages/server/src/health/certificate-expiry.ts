/** Reports certificates that are about to expire, as health warnings and as metrics. */
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import type { CertificateValidity } from '@trimaran/security/certificate-checks'

export interface CertificateSource {
  /** The certificates in use, by the name of their listener. The names never change. */
  certificates?(): ReadonlyMap<string, readonly CertificateValidity[]>
}

/**
 * Tools that rotate certificates do so when a third or more of the lifetime is left, so a
 * certificate with less than a quarter left is overdue.
 */
const overdueFraction = 1 / 4

const expiryMetric = bean(
  'trimaran',
  'certificate',
  'expiry-timestamp-seconds',
  'When the first of the certificates that a listener depends on expires, as a Unix time',
)
const expiringMetric = bean(
  'trimaran',
  'certificate',
  'expiring',
  '1 if a certificate that a listener depends on is due for renewal or has expired',
)

interface Listener {
  certificates(): readonly CertificateValidity[]
  /** The fingerprints of the certificates that the node started with. */
  readonly initial: ReadonlySet<string>
}

export class CertificateExpiry {
  readonly #metrics: MetricsRegistry
  readonly #warningMs: number
  readonly #wallMs: () => number
  readonly #listeners = new Map<string, Listener>()

  /** `warningMs` is the value of `certificate.expiry.warning.ms`. */
  constructor(metrics: MetricsRegistry, warningMs: number, wallMs: () => number) {
    this.#metrics = metrics
    this.#warningMs = warningMs
    this.#wallMs = wallMs
  }

  add(source: CertificateSource | null): void {
    for (const [name, initial] of source?.certificates?.() ?? []) {
      const isKnown = this.#listeners.has(name)
      this.#listeners.set(name, {
        certificates: () => source?.certificates?.().get(name) ?? [],
        initial: new Set(initial.map(({ fingerprint }) => fingerprint)),
      })
      if (!isKnown) this.#registerMetrics(name)
    }
  }

  /** Returns one warning per certificate, however many listeners use it. */
  warnings(): string[] {
    const nowMs = this.#wallMs()
    const due = [...this.#listeners.keys()].flatMap(name =>
      this.#dueCertificates(name)
        // The listener itself reports that clients reject its own certificate.
        .filter(({ role, validToMs }) => role !== 'certificate' || validToMs >= nowMs)
        .map(certificate => ({ name, certificate })),
    )
    const byText = Map.groupBy(due, ({ certificate: { role, subject, validToMs } }) => {
      const verb = validToMs < nowMs ? 'expired' : 'expires'
      return `The ${role} '${subject}' ${verb} at ${new Date(validToMs).toISOString()}.`
    })
    return [...byText].map(([text, uses]) => {
      const names = [...new Set(uses.map(({ name }) => name))].join(', ')
      return `${text} TLS connections fail from then on (listeners: ${names}). Renew it in the store; no restart is needed.`
    })
  }

  /**
   * A short lifetime does not prove that a certificate will be renewed. Only one that has replaced
   * another while the node was running gets a warning period in proportion to its lifetime.
   */
  #dueCertificates(name: string): readonly CertificateValidity[] {
    const listener = this.#listeners.get(name)
    const nowMs = this.#wallMs()
    return (listener?.certificates() ?? []).filter(({ fingerprint, validFromMs, validToMs }) => {
      const isRotated = listener?.initial.has(fingerprint) === false
      const overdueMs = isRotated ? (validToMs - validFromMs) * overdueFraction : Infinity
      return validToMs - nowMs <= Math.min(this.#warningMs, overdueMs)
    })
  }

  #registerMetrics(listener: string): void {
    const firstExpiryMs = (): number =>
      Math.min(...(this.#listeners.get(listener)?.certificates() ?? []).map(each => each.validToMs))
    const isExpiring = (): number => Number(this.#dueCertificates(listener).length > 0)
    this.#metrics.gauge(expiryMetric, () => firstExpiryMs() / 1000, { listener })
    this.#metrics.gauge(expiringMetric, isExpiring, { listener })
  }
}
