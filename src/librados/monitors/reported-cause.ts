// The monitors' explanation for operations that an OSD does not answer.
import { fromUtf8, isInterruption, logUnless, processLog } from '../../base/mod.ts'
import type { CommandResult } from '../types.ts'

/** The health checks that explain a wait, with the most exact first. */
const CHECKS = ['OBJECT_UNFOUND', 'PG_AVAILABILITY', 'OSD_DOWN', 'OSD_FULL']

interface Health {
  readonly checks?: Readonly<Record<string, { readonly summary: { readonly message: string } } | undefined>>
}

/** Returns the summaries of those health checks, or '' if there are none or the key may not read them. */
export async function reportedCause(rados: { monCommand(args: Record<string, unknown>): Promise<CommandResult> }): Promise<string> {
  try {
    const { rc, out } = await rados.monCommand({ prefix: 'health', format: 'json' })
    const { checks = {} }: Health = rc < 0 ? {} : JSON.parse(fromUtf8(out))
    return CHECKS.flatMap((code) => checks[code]?.summary.message ?? []).join(', ')
  } catch (error) {
    logUnless(error, processLog, 'cannot read the health checks', isInterruption)
    return 'no monitor responds'
  }
}
