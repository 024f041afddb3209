/** The ACL index. The built package loads this on first use. */
export { AclIndexer } from './security/acl-index.ts'
