/** OAUTHBEARER settings. The built package loads this on first use. */
export { adviseHandler, parseBearerConfig } from './oauth/bearer-config.ts'
