// What a start reports when a daemon is missing.
import { expect, test } from 'vitest'
import type { StartupResult } from '../../../cluster/startup/types.ts'
import { healthAtStart, warnAboutStartup } from '../../../cluster/startup/warnings.ts'

test.for([
  ['osd.0', 1, 'HEALTH_OK', 'the cluster is up without osd.0, but its status does not show this yet'],
  ['osd.0', 0, 'HEALTH_WARN', 'the cluster is up without osd.0: HEALTH_WARN, 0/1 OSDs up'],
  ['rgw.a', 1, 'HEALTH_OK', 'the cluster is up without rgw.a, but its status does not show this yet'],
  ['rgw.a', 1, 'HEALTH_WARN', 'the cluster is up without rgw.a: HEALTH_WARN, 1/1 OSDs up'],
] as const)('a start without %s is not reported as healthy, with %i OSDs up and %s in the status', ([name, up, health, summary]) => {
  const result = {
    status: { health: { status: health, checks: {} }, osdmap: { num_osds: 1, num_up_osds: up }, pgmap: { pgs_by_state: [] } },
    missing: [{ name, reason: 'was killed', isDamaged: false, causes: [] }],
  } as unknown as StartupResult
  const warnings: string[] = []
  warnAboutStartup({ dir: 'absent', isInline: true, log: async () => {} }, result, (text) => warnings.push(text))
  expect([warnings.at(-1), healthAtStart(result)]).toEqual([summary, 'HEALTH_WARN'])
})
