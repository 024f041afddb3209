/** The listeners of the registry and the REST proxy. The built package loads this on first use. */
export { assessHttpService } from './exposure/http-service.ts'
export { inheritedTlsSettings, servicePolicy } from './http-service/policy.ts'
export { registryPolicy } from './registry/policy.ts'
