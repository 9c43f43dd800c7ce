// The limits of a target pool. An attribute that it cannot store is reported, and the object is copied without it.
import type { Attributes } from '../../../backup/shared.ts'
import { EMPTY_BYTES, isNameLonger } from '../../../base/mod.ts'
import { type Pool, PoolFlag, PoolType } from '../../../maps/mod.ts'
import type { Job } from '../job.ts'
import type { CopyRules } from '../objects/content.ts'

/** The defaults of Ceph's osd_max_attr_name_len, osd_max_object_namespace_len and osd_max_object_size. */
const CEPH = { xattrNameBytes: 100, namespaceBytes: 256, objectBytes: 128 << 20 }

function objectionToXattr(name: string): string | undefined {
  if (isNameLonger(name, CEPH.xattrNameBytes)) return `Ceph limits xattr names to ${CEPH.xattrNameBytes} bytes`
  return name === '' || name.includes('\0') ? 'Ceph cannot store an xattr whose name is empty or has a zero byte' : undefined
}

export class PoolLimits {
  readonly #job: Job
  readonly #isCeph: boolean
  readonly #losesOmap: boolean
  readonly #alignment: number | undefined

  constructor(job: Job, source: Pool) {
    const { type, flags, stripeWidth } = job.to.rados.osdMap.poolByName(source.name) ?? source
    this.#job = job
    this.#isCeph = job.to.rados.protocol === 'ceph'
    this.#losesOmap = type === PoolType.erasure && source.type !== PoolType.erasure
    this.#alignment = type === PoolType.erasure && (flags & PoolFlag.ecOverwrites) === 0 ? stripeWidth : undefined
  }

  /** Whether the source can hold anything that the target cannot. */
  get areStricter(): boolean {
    return this.#isCeph || this.#losesOmap
  }

  /** Returns why the target cannot store an object at all. */
  objectionTo(namespace: string, size: number): string | undefined {
    if (!this.#isCeph) return undefined
    if (isNameLonger(namespace, CEPH.namespaceBytes)) return `Ceph limits the names of namespaces to ${CEPH.namespaceBytes} bytes`
    return size > CEPH.objectBytes ? `it has ${size} bytes, and Ceph limits objects to 128 MiB` : undefined
  }

  /** @param name the object's name in the report. */
  rulesFor(name: string): CopyRules & { adapt(page: Attributes): Attributes } {
    const { report } = this.#job
    const adapt = (page: Attributes): Attributes => {
      const xattrs = page.xattrs.filter(([xattr]) => {
        const objection = this.#isCeph ? objectionToXattr(xattr) : undefined
        if (objection) report.leave('attribute', `xattr '${xattr}' of ${name}`, objection)
        return !objection
      })
      const omap = this.#isCeph ? page.omap.filter(([key]) => key !== '') : page.omap
      if (omap.length < page.omap.length)
        report.leave('attribute', `empty omap key of ${name}`, 'Ceph omits that key from listings and copies')
      if (!this.#losesOmap || omap.length + page.omapHeader.length === 0) return { ...page, xattrs, omap }
      report.leave('attribute', `omap of ${name}`, 'the target pool is erasure-coded, and cannot store omaps')
      return { xattrs, omapHeader: EMPTY_BYTES, omap: [] }
    }
    return { adapt, alignment: this.#alignment }
  }
}
