// The parts of the server. Each is loaded on its first call, so an unused dashboard sends no requests to the cluster.
import { userBrowseRoutes } from './browse/user-routes.ts'
import type { ClusterHost } from './host.ts'
import type { Routes } from './http/route.ts'
import { withTickets } from './http/tickets.ts'

export type Part = () => Promise<{ routes(host: ClusterHost): Routes }>

/** Served at api/PART/NAME to administrators. */
export const apiParts: Readonly<Record<string, Part>> = {
  faults: () => import('./faults/mod.ts'),
  browse: () => import('./browse/mod.ts'),
  commands: () => import('./commands/mod.ts').then(({ routes }) => ({ routes: (host) => withTickets(routes(host)) })),
  live: () => import('./live/mod.ts'),
  follow: () => import('./follow/mod.ts'),
  activity: () => import('./activity/mod.ts'),
  safety: () => import('./safety/mod.ts'),
  identities: () => import('./identities/mod.ts'),
  s3: () => import('./s3/mod.ts'),
}

/** The only routes that an S3 user may call. Each must act with `call.userKey`. */
export const s3UserRoutes: ReadonlySet<string> = new Set(
  Object.entries({
    ...userBrowseRoutes,
    'activity/list': 'GET',
    'identities/actions': 'GET',
    'identities/call': 'POST',
    'identities/check': 'POST',
    's3/keys': 'GET POST DELETE',
  }).flatMap(([path, methods]) => methods.split(' ').map((method) => `${method} api/${path}`)),
)

/** Served at /PART without authentication. The route is 'GET PART'. */
export const openParts: Readonly<Record<string, Part>> = {
  metrics: () => import('./metrics/mod.ts'),
}
