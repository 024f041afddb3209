import { aclRoutes } from './acls.ts'
import { quotaRoutes } from './quotas.ts'
import { userRoutes } from './users.ts'

export const accessRoutes = { ...aclRoutes, ...userRoutes, ...quotaRoutes }
