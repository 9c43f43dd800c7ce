// The views, by their names in the URL. Each is loaded when it is first shown.
import type { ComponentType } from 'preact'
import { hasFaults, may, session } from '../kit/mod.ts'
import type { text } from './texts.ts'

export type ViewName = keyof typeof text.views

export interface View {
  readonly group: keyof typeof text.groups
  /** An SVG path in a 24 x 24 box. */
  readonly icon: string
  /** A `public` view needs neither a cluster nor a session. Default: administrators only. */
  readonly audience?: 'public' | 'signed-in' | 's3-users'
  /** The admin: actions with which an S3 user is offered the view too. */
  readonly needs?: readonly string[]
  load(): Promise<ComponentType>
}

export const views: Readonly<Record<ViewName, View>> = {
  overview: {
    group: 'watch',
    icon: 'M3 12h4l3-7 4 14 3-7h4',
    load: async () => (await import('../overview/overview.tsx')).Overview,
  },
  map: {
    group: 'watch',
    icon: 'M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4',
    load: async () => (await import('../map/view.tsx')).MapView,
  },
  disks: {
    group: 'watch',
    icon: 'M4 4h16v7H4zM4 13h16v7H4zM7 7.5h1M7 16.5h1',
    load: async () => (await import('../disks/view.tsx')).DisksView,
  },
  pgs: {
    group: 'watch',
    icon: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
    load: async () => (await import('../pgs/view.tsx')).PgsView,
  },
  charts: {
    group: 'watch',
    icon: 'M4 4v16h16M8 15l4-5 3 3 5-7',
    load: async () => (await import('../charts/view.tsx')).ChartsView,
  },
  timeline: {
    group: 'watch',
    icon: 'M12 3a9 9 0 1 0 .01 0M12 7v5l3 2',
    load: async () => (await import('../timeline/timeline.tsx')).Timeline,
  },
  log: {
    group: 'watch',
    icon: 'M4 6h16M4 12h16M4 18h10',
    load: async () => (await import('../log/log.tsx')).Log,
  },
  clients: {
    group: 'watch',
    icon: 'M4 5h16v11H4zM9 20h6M12 16v4',
    load: async () => (await import('../clients/clients.tsx')).ClientsView,
  },
  faults: {
    group: 'learn',
    icon: 'M13 3 5 14h6l-1 7 9-11h-6z',
    load: async () => (await import('../faults/view.tsx')).FaultsView,
  },
  follow: {
    group: 'learn',
    icon: 'M5 3a2 2 0 1 0 .01 0M19 17a2 2 0 1 0 .01 0M7 5h8a3.5 3.5 0 0 1 0 7H9a3.5 3.5 0 0 0 0 7h8',
    load: async () => (await import('../follow/mod.ts')).Follow,
  },
  lab: {
    group: 'learn',
    icon: 'M9 3h6M10 3v6L4 20h16L14 9V3M7 15h10',
    audience: 'public',
    load: async () => (await import('../lab/view.tsx')).Laboratory,
  },
  buckets: {
    group: 'data',
    icon: 'M4 6c0-3 16-3 16 0S4 9 4 6l2 13c1 2 11 2 12 0l2-13',
    audience: 'signed-in',
    load: async () => (await import('../browse/buckets/view.tsx')).BucketsView,
  },
  activity: {
    group: 'data',
    icon: 'M4 12a8 8 0 1 0 3-6.2L4 9M4 4v5h5M12 8v4l3 2',
    audience: 'signed-in',
    load: async () => (await import('../activity/view.tsx')).ActivityView,
  },
  replication: {
    group: 'data',
    icon: 'M4 8h14l-4-4M20 16H6l4 4',
    load: async () => (await import('../replication/view.tsx')).ReplicationView,
  },
  backups: {
    group: 'data',
    icon: 'M3 4h18v4H3zM5 8v12h14V8M10 12h4',
    load: async () => (await import('../backups/view.tsx')).BackupsView,
  },
  keys: {
    group: 'data',
    icon: 'M8 11a4 4 0 1 0 .01 0M11 12l8-8M16 7l3 3',
    audience: 's3-users',
    load: async () => (await import('../browse/buckets/access-keys.tsx')).KeysView,
  },
  files: {
    group: 'data',
    icon: 'M3 5h6l2 3h10v11H3z',
    load: async () => (await import('../browse/files/view.tsx')).FilesView,
  },
  images: {
    group: 'data',
    icon: 'M3 13l3-8h12l3 8v6H3zM3 13h18M7 16h1',
    load: async () => (await import('../manage/images/view.tsx')).Images,
  },
  objects: {
    group: 'data',
    icon: 'M12 3l8 4v10l-8 4-8-4V7zM4 7l8 4 8-4M12 11v10',
    load: async () => (await import('../browse/objects/view.tsx')).ObjectsView,
  },
  pools: {
    group: 'data',
    icon: 'M12 4l9 4-9 4-9-4zM3 12l9 4 9-4M3 16l9 4 9-4',
    load: async () => (await import('../manage/pools/view.tsx')).Pools,
  },
  users: {
    group: 'access',
    needs: ['ListUsers'],
    icon: 'M12 4a4 4 0 1 0 .01 0M4 21c1-8 15-8 16 0',
    load: async () => (await import('../identities/users-view.tsx')).Users,
  },
  groups: {
    group: 'access',
    needs: ['ListGroups'],
    icon: 'M9 5a3.5 3.5 0 1 0 .01 0M2 20c1-7 13-7 14 0M16 5a3.5 3.5 0 0 1 0 7M18 15c2 1 3.5 2 4 5',
    load: async () => (await import('../identities/groups.tsx')).GroupsView,
  },
  policies: {
    group: 'access',
    needs: ['ListUserPolicies'],
    icon: 'M6 3h9l4 4v14H6zM9 11h7M9 15h7',
    load: async () => (await import('../identities/policies.tsx')).PoliciesView,
  },
  access: {
    group: 'access',
    needs: ['GetUser', 'GetPolicy'],
    icon: 'M12 3l8 3c0 8-3 13-8 15-5-2-8-7-8-15zM9 11l2 3 4-5',
    load: async () => (await import('../identities/access.tsx')).AccessView,
  },
}

/** Returns whether the current session is offered a view. The server enforces the same limits. */
export function isOffered(name: string): name is ViewName {
  if (!Object.hasOwn(views, name)) return false
  const { audience, needs } = views[name as ViewName]
  if (!session.value?.hasCluster) return audience === 'public'
  if (session.value.s3User) return needs ? needs.every(may) : audience !== undefined
  return name === 'faults' ? hasFaults() : audience !== 's3-users'
}
