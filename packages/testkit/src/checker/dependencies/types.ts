/** The address that the application must use instead of its dependency's. */
export interface ProxyAddress {
  readonly host: string
  readonly port: number
  /** `host:port`. */
  readonly address: string
}

/** Declares what the application depends on besides Kafka. Call its methods before `run`. */
export interface Dependencies {
  /**
   * Starts a TCP proxy for `host:port`, which fails under `dependency-outage`.
   * `name` replaces the address in the names of scenarios.
   */
  proxy(address: string, name?: string): Promise<ProxyAddress>
  /**
   * Names a directory in which a command stores its state. `dependency-outage` locks its SQLite
   * databases, and `disk-full` applies if the command writes any file in it.
   */
  directory(path: string): Promise<void>
}

/** A dependency that the application used without faults. */
export interface UsedDependency {
  readonly kind: 'tcp' | 'sqlite' | 'disk' | 'worker'
  /** The position among the proxies or directories, whose names may differ in each run. */
  readonly index: number
  /** For a SQLite database, its path within the directory. */
  readonly name: string
  /** For a proxy: the requests that it forwarded, and whether any of them was HTTP/1. */
  readonly requestCount?: number
  readonly isHttp?: boolean
}

/** The ways to fail other than completely. All but `one worker` are those of a proxy. */
export type PartialFailure =
  | 'error status'
  | 'intermittent'
  | 'lost response'
  | 'slow requests'
  | 'hung request'
  | 'stalled request'
  | 'stalled response'
  | 'one worker'

export interface Outage {
  /** Resolves with true once the application is affected. Absent if that cannot be observed. */
  poll?(): Promise<boolean>
  /** Resolves with the reason why the outage affected nothing, or null. */
  end(): Promise<string | null>
}
