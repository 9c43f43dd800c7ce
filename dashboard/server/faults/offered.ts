// Refuses fault injection on a dashboard that does not offer it.
import type { ClusterHost } from '../host.ts'
import { HttpError } from '../http/route.ts'

/** @throws HttpError 403. */
export function checkFaultsOffered({ settings }: ClusterHost): void {
  if (settings.faults === false)
    throw new HttpError(
      403,
      "fault injection is turned off; set SEPIOLA_CONSOLE_FAULTS=on for a server, or the dashboard's option 'faults'",
    )
}
