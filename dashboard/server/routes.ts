// The parts of the server. Each is loaded on its first call, so an unused dashboard sends no requests to the cluster.
import type { ClusterHost } from './host.ts'
import type { Routes } from './http/route.ts'
import { withTickets } from './http/tickets.ts'

export type Part = () => Promise<{ routes(host: ClusterHost): Routes }>

/** Served at api/PART/NAME to signed-in users. */
export const apiParts: Readonly<Record<string, Part>> = {
  faults: () => import('./faults/mod.ts'),
  browse: () => import('./browse/mod.ts'),
  commands: () => import('./commands/mod.ts').then(({ routes }) => ({ routes: (host) => withTickets(routes(host)) })),
  live: () => import('./live/mod.ts'),
  follow: () => import('./follow/mod.ts'),
}

/** Served at /PART without authentication. The route is 'GET PART'. */
export const openParts: Readonly<Record<string, Part>> = {
  metrics: () => import('./metrics/mod.ts'),
}
