/** The agents through which the SDK reaches S3 and STS. */
import http from 'node:http'
import https from 'node:https'
import type { S3StoreConfig } from '@trimaran/config/object-store-config'
import { idleTimeoutMs } from '@trimaran/security/http-client'
import { ProxyAgent } from '@trimaran/security/proxy-agent'
import { hasProxySetting } from '@trimaran/security/proxy-rules'

export function createAgents({ verifiesCertificate, attemptTimeoutMs }: S3StoreConfig) {
  const plain = { keepAlive: true, timeout: idleTimeoutMs }
  const secure = { ...plain, rejectUnauthorized: verifiesCertificate }
  return {
    httpAgent: hasProxySetting(process.env, 'http')
      ? new ProxyAgent('http', plain, attemptTimeoutMs)
      : new http.Agent(plain),
    httpsAgent: hasProxySetting(process.env, 'https')
      ? new ProxyAgent('https', secure, attemptTimeoutMs)
      : new https.Agent(secure),
  }
}
