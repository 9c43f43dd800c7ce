// The routes of the data path view: from a name to its objects, from an object to its disks, and timed operations.

import type { ObjectPosition } from '../../contract/follow.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, type Routes, required } from '../http/route.ts'
import { count, optional } from '../parameters.ts'
import { LookupConnections } from './connections.ts'
import { placesFor } from './crush.ts'
import { Lookups } from './lookup.ts'
import { placementOf, poolNamed } from './placement.ts'
import { makeSamples } from './samples.ts'
import { suggest } from './suggestions.ts'
import { Timings } from './timing.ts'

const TIMEOUT_MS = 4000
const TIMEOUT_MAX_MS = 30_000

const timeoutOf = (call: Call): number => Math.min(count(call, 'patienceMs') || TIMEOUT_MS, TIMEOUT_MAX_MS)
const positionOf = (call: Call): ObjectPosition => ({
  pool: required(call, 'pool'),
  namespace: optional(call, 'namespace'),
  oid: required(call, 'oid'),
  snap: count(call, 'snap'),
  offset: count(call, 'offset'),
})

export function routes(host: ClusterHost): Routes {
  const visits = new LookupConnections(host.dir)
  const lookups = new Lookups(visits)
  const timings = new Timings()
  host.onStop(() => visits.stop())
  return {
    'GET suggestions': (call) => {
      const typed = required(call, 'typed')
      return visits.run(typed, TIMEOUT_MS, (rados, signal) => suggest(rados, typed, signal))
    },
    'POST samples': () => makeSamples(visits, host.layout()),
    'GET way': (call) =>
      lookups.find(
        {
          name: required(call, 'name'),
          byte: call.query.has('byte') ? count(call, 'byte') : undefined,
          namespace: optional(call, 'namespace'),
        },
        timeoutOf(call),
      ),
    'GET placement': async (call) => placementOf(await host.rados(), positionOf(call)),
    'POST read': async (call) => timings.take(await host.rados(), 'read', positionOf(call), timeoutOf(call)),
    'POST write': async (call) => timings.take(await host.rados(), 'write', positionOf(call), timeoutOf(call)),
    'GET places': async (call) => {
      const { osdMap } = await host.rados()
      return placesFor(osdMap, poolNamed(osdMap, required(call, 'pool')))
    },
  }
}
