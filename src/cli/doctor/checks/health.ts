// Reports the cluster's own health checks, including the muted ones.
import { ask } from '../../../base/commands/ask.ts'
import { error, type Finding, ok, orElse, warning } from '../finding.ts'
import type { Monitors } from '../monitors.ts'

export async function checkHealth(monitors: Monitors): Promise<Finding[]> {
  const { checks } = await ask(monitors.command, { prefix: 'health' })
  const problems = Object.entries(checks).map(([code, { severity, summary, muted }]) =>
    (severity === 'HEALTH_WARN' ? warning : error)(
      code,
      `${code}${muted ? ' (muted)' : ''}: ${summary.message.replace(/\.$/, '')}.`,
      `Run 'sepiola health detail', and look up ${code} in the manual's page reference/health-codes.md.`,
      { count: Number(summary.count), is_muted: muted === true },
    ),
  )
  return orElse(problems, ok('HEALTH_OK', 'The cluster reports HEALTH_OK.'))
}
