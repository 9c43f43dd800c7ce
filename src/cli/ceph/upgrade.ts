// `status` and `upgrade` through a monitor of an earlier release, which does not know the newest format. The command line then builds the
// answer from commands that all releases have.
import { ask } from '../../base/commands/ask.ts'
import type { Status, UpgradeSurvey } from '../../base/commands/replies.ts'
import { withoutUpgradeSection } from '../../base/earlier-texts.ts'
import { fromUtf8, NEWEST_FORMAT, negativeErrno, utf8 } from '../../base/mod.ts'
import type { CommandResult, Rados } from '../../librados/mod.ts'
import { type DaemonSighting, finalizeRefusal, statusSection, surveyOf, surveyText } from '../../mon/upgrade.ts'
import type { Globals } from '../common/globals.ts'

async function survey(rados: Rados, signal: AbortSignal): Promise<UpgradeSurvey> {
  const options = { signal, tolerate: 'all' } as const
  const [status, machines = [], mons = [], osds = [], mdss = []] = await Promise.all([
    ask(rados, { prefix: 'status' }, options),
    ask(rados, { prefix: 'machine ls' }, options),
    ask(rados, { prefix: 'mon metadata' }, options),
    ask(rados, { prefix: 'osd metadata' }, options),
    ask(rados, { prefix: 'mds metadata' }, options),
  ])
  const daemons = new Map<string, DaemonSighting>()
  const add = (name: string, isRunning: boolean, metadata: DaemonSighting['metadata']): unknown =>
    daemons.set(name, { name, machine: machines.find((row) => row.daemons.includes(name))?.name, isRunning, metadata })
  for (const mon of mons) {
    const isRunning = status?.quorum_names.includes(mon.name) ?? false
    add(`mon.${mon.name}`, isRunning, isRunning ? mon : undefined)
  }
  for (const osd of osds) if (osd.ceph_version) add(`osd.${osd.id}`, rados.osdMap.isUp(osd.id), osd)
  const servers = machines.flatMap((row) => row.daemons).filter((name) => name.startsWith('mds.') || name.startsWith('rgw.'))
  for (const name of servers.sort()) add(name, false, undefined)
  for (const mds of mdss) add(`mds.${mds.name}`, true, mds)
  for (const daemon of Object.values(status?.servicemap.services['rgw']?.daemons ?? {}))
    if (typeof daemon !== 'string') add(`rgw.${daemon.metadata['id']}`, true, daemon.metadata)
  return surveyOf(rados.osdMap.format, [...daemons.values()])
}

/** A monitor of format 2 does not know `upgrade`. A later monitor takes its own format for the newest, and so finds nothing to finalize. */
async function isFromEarlierRelease(rados: Rados, prefix: string, { rc }: CommandResult, signal: AbortSignal): Promise<boolean> {
  if (rc !== 0) return rc === negativeErrno('EINVAL')
  if (prefix === 'upgrade finalize') {
    await rados.waitForLatestOsdMap()
    return rados.osdMap.format < NEWEST_FORMAT
  }
  const again = await ask(rados, { prefix: 'upgrade status' }, { signal, tolerate: 'all' })
  return !again || again.newest_format < NEWEST_FORMAT
}

/** Completes or replaces a reply if it comes from a monitor of the previous release. */
export async function withUpgradeState(
  rados: Rados,
  prefix: string,
  reply: CommandResult,
  { format, signal }: Pick<Globals, 'format'> & { readonly signal: AbortSignal },
): Promise<CommandResult> {
  const json = (value: object): string => JSON.stringify(value, undefined, format === 'json-pretty' ? 4 : 0)
  if (prefix === 'status') {
    const text = fromUtf8(reply.out)
    if (reply.rc < 0) return reply
    const parsed: Status | undefined = format === 'plain' ? await ask(rados, { prefix }, { signal, tolerate: 'all' }) : JSON.parse(text)
    if ((parsed?.upgrade?.newest_format ?? 0) >= NEWEST_FORMAT) return reply
    const section = statusSection(await survey(rados, signal))
    const out =
      format === 'plain' ? [withoutUpgradeSection(text), ...(section?.lines ?? [])].join('\n') : json({ ...parsed, upgrade: section?.json })
    return { ...reply, out: utf8(out) }
  }
  if (!(await isFromEarlierRelease(rados, prefix, reply, signal))) return reply
  const found = await survey(rados, signal)
  if (prefix === 'upgrade finalize') return { ...reply, rc: negativeErrno('EBUSY'), outs: finalizeRefusal(found) }
  return { rc: 0, outs: '', out: utf8(format === 'plain' ? surveyText(found) : json(found)) }
}
