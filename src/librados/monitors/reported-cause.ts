// The monitors' explanation for operations that an OSD does not answer.
import { ask, type Monitors } from '../../base/commands/ask.ts'
import { isInterruption, logUnless, processLog } from '../../base/mod.ts'

/** The health checks that explain a wait, with the most exact first. */
const CHECKS = ['OBJECT_UNFOUND', 'PG_AVAILABILITY', 'OSD_DOWN', 'OSD_FULL']

/** Returns the summaries of those health checks, or '' if there are none or the key may not read them. */
export async function reportedCause(rados: Monitors): Promise<string> {
  try {
    const health = await ask(rados, { prefix: 'health' }, { tolerate: 'all' })
    return CHECKS.flatMap((code) => health?.checks[code]?.summary.message ?? []).join(', ')
  } catch (error) {
    logUnless(error, processLog, 'cannot read the health checks', isInterruption)
    return 'no monitor responds'
  }
}
