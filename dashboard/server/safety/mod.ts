// The facts of a server's first card.
import { surveySafety } from '../../../cluster/safety/survey.ts'
import type { ClusterHost } from '../host.ts'
import type { Routes } from '../http/route.ts'
import { mapAt } from '../live/monitors.ts'

export const routes = (host: ClusterHost): Routes => ({
  'GET summary': () => surveySafety(host, async (epoch) => mapAt(await host.rados(), epoch)),
})
