// Quota reports. Ceph's clients enforce byte quotas themselves, so the MDS sends them the limits and the usage of each directory with a
// quota that they hold, whenever these change.
import { type RStat, sameRStat } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import type { CephQuota } from '../runtime/ceph-messages.ts'
import { hasCephHolder } from './cap-rules.ts'
import type { OutgoingMessages } from './outgoing.ts'
import type { Session } from './session.ts'

export interface QuotaReportsHost {
  readonly outgoing: Pick<OutgoingMessages, 'send'>
  readonly sessions: { byId(id: number): Session | undefined }
}

const hasQuota = ({ data }: Inode): boolean => data.quotaMaxBytes + data.quotaMaxFiles > 0

export class QuotaReports {
  readonly #core: QuotaReportsHost
  /** The watched directories, each with the usage that was last reported. */
  readonly #watched = new Map<Inode, RStat | undefined>()

  constructor(core: QuotaReportsHost) {
    this.#core = core
  }
  /** Called when one of Ceph's clients receives a cap on the inode. */
  watch(inode: Inode): void {
    if (hasQuota(inode) && !this.#watched.has(inode)) this.#watched.set(inode, undefined)
  }
  /** Reports a directory whose limits have changed. */
  report(dir: Inode): void {
    const { ino, rstat, quotaMaxBytes, quotaMaxFiles } = dir.data
    const body: CephQuota = { ino, rstat, quotaMaxBytes, quotaMaxFiles }
    for (const { isCeph, client } of dir.caps.values()) {
      const session = isCeph ? this.#core.sessions.byId(client) : undefined
      if (session) this.#core.outgoing.send(session, { type: 'ClientQuota', body }, 0)
    }
    if (hasQuota(dir)) this.#watched.set(dir, rstat)
  }
  tick(): void {
    for (const [dir, reported] of this.#watched) {
      if (!hasQuota(dir) || !hasCephHolder(dir)) this.#watched.delete(dir)
      else if (!reported || !sameRStat(reported, dir.data.rstat)) this.report(dir)
    }
  }
}
