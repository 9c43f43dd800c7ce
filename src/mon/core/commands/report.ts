// `ceph report`: the monitors' full view of the cluster as one JSON document, for archiving or bug reports.
import { crc32c, SepiolaError, stamp, utf8, version } from '../../../base/mod.ts'
import { answer } from '../common/command-output.ts'
import type { Command, CommandRequest, MonContext, MonService } from '../common/service.ts'

/** Maps each section to the command that produces its JSON. */
const SECTIONS: Readonly<Record<string, string>> = {
  health: 'health',
  monmap: 'mon dump',
  mon_metadata: 'mon metadata',
  quorum: 'quorum_status',
  osdmap: 'osd dump',
  osd_metadata: 'osd metadata',
  crushmap: 'osd crush dump',
  fsmap: 'fs dump',
  mds_metadata: 'mds metadata',
  servicemap: 'service dump',
  df: 'df',
  pgmap: 'pg dump',
}

/** @param services Returns all services, whose commands produce the sections. */
export function reportCommand(services: () => readonly MonService[]): Command {
  const section = (prefix: string, request: CommandRequest, context: MonContext): unknown => {
    const command = services()
      .flatMap(({ commands = [] }) => commands)
      .find((one) => one.prefix === prefix)
    try {
      const { out } = command?.run({ ...request, args: { prefix, format: 'json' } }, context) ?? { out: 'null' }
      return JSON.parse(String(out))
    } catch (error) {
      // A report must also work on an unhealthy cluster, so a failed section does not fail the report.
      if (error instanceof SepiolaError) return { error: error.message }
      throw error
    }
  }
  return {
    prefix: 'report',
    description: 'report full status of cluster',
    args: [],
    permission: 'r',
    run: (request, context) => {
      const parts = Object.entries(SECTIONS).map(([name, prefix]) => [name, section(prefix, request, context)])
      const json = { cluster_fingerprint: context.fsid, version, timestamp: stamp(context.nowMs), ...Object.fromEntries(parts) }
      const text = JSON.stringify(json, undefined, 4)
      return answer(request, json, text, `report ${crc32c(utf8(text))}`)
    },
  }
}
