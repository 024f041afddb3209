import type { Clock } from '@trimaran/common'
import type { MetricsRegistry } from '@trimaran/common/metrics'
import type { ServerConfig } from '@trimaran/config/server-config'
import { Settings } from '@trimaran/metadata'
import { CertificateExpiry, type CertificateSource } from './certificate-expiry.ts'

interface WarningSource extends CertificateSource {
  warnings(): readonly string[]
}

/** Collects the health warnings of a node's listeners, including the expiry of certificates. */
export class WarningSources {
  readonly #sources = new Set<WarningSource>()
  readonly #expiry: CertificateExpiry

  constructor(
    { config, clock }: { readonly config: ServerConfig; readonly clock: Clock },
    metrics: MetricsRegistry,
  ) {
    const warningMs = new Settings(config.properties).number('certificate.expiry.warning.ms')
    this.#expiry = new CertificateExpiry(metrics, warningMs, () => clock.wallMs())
  }

  add(source: WarningSource | null): void {
    if (source === null) return
    this.#sources.add(source)
    this.addCertificates(source)
  }

  /** For a component whose other warnings reach the health report by another path. */
  addCertificates(source: CertificateSource | null): void {
    this.#expiry.add(source)
  }

  warnings(): string[] {
    return [...this.#sources, this.#expiry].flatMap(each => each.warnings())
  }
}
