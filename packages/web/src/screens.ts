import type { ComponentType } from 'preact'
import { lazy } from './kit/index.ts'
import { matchRoute } from './location.ts'
import { Overview } from './overview/overview.tsx'

/** The navigation entries, keyed by their first path segment. */
export const sections = [
  ['', 'Overview'],
  ['why', 'Why'],
  ['topics', 'Topics'],
  ['schemas', 'Schemas'],
  ['groups', 'Groups'],
  ['nodes', 'Nodes'],
  ['clients', 'Clients'],
  ['moves', 'Reassignments'],
  ['access', 'Access'],
] as const

interface Preloadable {
  readonly preload?: () => void
}

/**
 * Maps path patterns to screens. Path parameters become the screen's props, and the first matching
 * pattern wins.
 */
const screens: Readonly<Record<string, ComponentType<never> & Preloadable>> = {
  // Overview and Why
  '': Overview,
  why: lazy(async () => (await import('./why/why.tsx')).Why),
  // Topics and Nodes
  topics: lazy(async () => (await import('./topics/topics.tsx')).Topics),
  'topics/:topic/:tab?': lazy(async () => (await import('./topics/topic.tsx')).Topic),
  nodes: lazy(async () => (await import('./nodes/nodes.tsx')).Nodes),
  'nodes/:id/:tab?': lazy(async () => (await import('./nodes/node.tsx')).Node),
  // Schemas
  schemas: lazy(async () => (await import('./schemas/schemas.tsx')).Schemas),
  'schemas/:subject': lazy(async () => (await import('./schemas/subject.tsx')).Subject),
  // Groups, Clients, Reassignments and Access
  groups: lazy(async () => (await import('./groups/groups.tsx')).Groups),
  'groups/:id': lazy(async () => (await import('./groups/group.tsx')).Group),
  'clients/:tab?': lazy(async () => (await import('./clients/clients.tsx')).Clients),
  moves: lazy(async () => (await import('./reassignments/reassignments.tsx')).Reassignments),
  'access/:tab?': lazy(async () => (await import('./access/access.tsx')).Access),
}

/** The fault injection controls of `trimaran lab`, docked below every screen. */
export const Dock = lazy(async () => (await import('./lab/dock.tsx')).Dock)

export function screenAt(path: readonly string[]) {
  for (const [pattern, screen] of Object.entries(screens)) {
    const params = matchRoute(pattern, path)
    if (params !== null) return { Screen: screen as ComponentType<object> & Preloadable, params }
  }
  return null
}
