// What a start reports when an OSD is missing.
import { expect, test } from 'vitest'
import type { StartupResult } from '../../../cluster/startup/types.ts'
import { healthAtStart, warnAboutStartup } from '../../../cluster/startup/warnings.ts'

test.for([
  [1, 'HEALTH_OK', 'the cluster is up without osd.0, but its status does not show this yet'],
  [0, 'HEALTH_WARN', 'the cluster is up without osd.0: HEALTH_WARN, 0/1 OSDs up'],
] as const)('with %i OSDs up in the status, a missing OSD is not reported as up or healthy', ([up, health, summary]) => {
  const result = {
    status: { health: { status: health, checks: {} }, osdmap: { num_osds: 1, num_up_osds: up }, pgmap: { pgs_by_state: [] } },
    missing: [{ name: 'osd.0', reason: 'was killed', isDamaged: false, causes: [] }],
  } as unknown as StartupResult
  const warnings: string[] = []
  warnAboutStartup({ dir: 'absent', isInline: true, log: async () => {} }, result, (text) => warnings.push(text))
  expect([warnings.at(-1), healthAtStart(result)]).toEqual([summary, 'HEALTH_WARN'])
})
