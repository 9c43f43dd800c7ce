// The parts of the server. Each is loaded at its first call: a dashboard that nobody visits asks the cluster nothing.
import type { ClusterHost } from './host.ts'
import type { Routes } from './http/route.ts'
import { withTickets } from './http/tickets.ts'

export type Part = () => Promise<{ routes(host: ClusterHost): Routes }>

/** At api/PART/NAME, for those who have signed in. */
export const apiParts: Readonly<Record<string, Part>> = {
  faults: () => import('./faults/mod.ts'),
  browse: () => import('./browse/mod.ts'),
  commands: () => import('./commands/mod.ts').then(({ routes }) => ({ routes: (host) => withTickets(routes(host)) })),
  live: () => import('./live/mod.ts'),
  follow: () => import('./follow/mod.ts'),
}

/** At /PART, for all who reach the port; the route is 'GET PART'. */
export const openParts: Readonly<Record<string, Part>> = {
  metrics: () => import('./metrics/mod.ts'),
}
