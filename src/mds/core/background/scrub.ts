// Metadata scrub. It walks the live tree and checks dirfrag entries and counts, recursive statistics, link counts and directory backtraces.
// It does not repair anything.

import { pb } from '../../../../proto/mod.ts'
import { trimTrailing } from '../../../base/mod.ts'
import { fragContains, fragOid, isFragTree, nameHash, ROOT_FRAG } from '../format/frag.ts'
import { CorruptRecord, unseal } from '../format/records.ts'
import { type Cache, PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError } from '../metadata/errors.ts'
import type { Dentry, Inode } from '../metadata/inode.ts'
import type { OmapRead, Overlay } from '../metadata/overlay.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Task, Tasks } from '../runtime/tasks.ts'

const ERRORS_MAX = 1000
/** The maximum number of retries for a directory that changes while it is read. */
const ATTEMPTS_MAX = 5

export interface ScrubReport {
  path: string
  running: boolean
  directories: number
  inodes: number
  /** The number of directories that were skipped because they kept changing. */
  busy: number
  errors: string[]
  paused?: boolean
  aborted?: boolean
}

export interface ScrubHost extends PartHost {
  readonly cache: Pick<Cache, 'byIno' | 'links' | 'lookup' | 'page'>
  nextIno: number
  readonly overlay: Pick<Overlay, 'header'>
  readonly root: Inode
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  readonly tasks: Pick<Tasks, 'once' | 'start' | 'ticket'>
}

export class Scrub {
  readonly #core: ScrubHost
  report: ScrubReport | undefined
  #queue: { readonly ino: number; readonly path: string }[] = []
  #recursive = false
  /** A pause takes effect between two directories. */
  #paused = false
  #halted = false
  #done: ((report: ScrubReport) => void)[] = []

  constructor(core: ScrubHost) {
    this.#core = core
  }
  /** @throws MdsError EBUSY if a scrub is already running. */
  start(path: string, recursive: boolean, done: (report: ScrubReport) => void): void {
    if (this.report?.running) throw new MdsError('EBUSY', 'a scrub is already running; wait for it to finish')
    this.report = { path, running: true, directories: 0, inodes: 0, busy: 0, errors: [] }
    this.#recursive = recursive
    this.#paused = false
    this.#halted = false
    this.#done = [done]
    this.#resolveRoot(path, (root, error) => {
      if (error !== undefined) {
        this.#error(path, error)
        this.#finish()
        return
      }
      this.#queue = [{ ino: root ?? this.#core.root.ino, path: path === '/' ? '' : trimTrailing(path, '/') }]
      this.#next()
    })
  }
  /** Resolves the directory at which the scrub starts. Passes undefined for '/'. */
  #resolveRoot(path: string, done: (root: number | undefined, error?: string) => void): void {
    const core = this.#core
    const names = path.split('/').filter((name) => name !== '')
    if (names.length === 0) {
      done(undefined)
      return
    }
    core.tasks.once(
      () => {
        let at = core.root
        for (const name of names) {
          const next = at.isDir ? core.cache.lookup(at, name).inode : undefined
          if (!next) throw new MdsError('ENOENT')
          at = next
        }
        return () => done(at.ino)
      },
      (error) => done(Number.MAX_SAFE_INTEGER, `${error.code}: ${path} does not exist`),
    )
  }
  /** Pauses the scrub after the current directory. Returns false if no scrub is running. */
  pause(): boolean {
    if (!this.report?.running) return false
    this.#paused = true
    this.report.paused = true
    return true
  }
  resume(): boolean {
    if (!this.report?.running) return false
    this.#paused = false
    delete this.report.paused
    if (this.#halted) {
      this.#halted = false
      this.#next()
    }
    return true
  }
  /** Stops the scrub after the current directory. The report keeps the results so far. */
  abort(): boolean {
    if (!this.report?.running) return false
    this.report.aborted = true
    return this.resume()
  }
  #error(path: string, text: string): void {
    const { report } = this
    if (report && report.errors.length < ERRORS_MAX) report.errors.push(`${path === '' ? '/' : path}: ${text}`)
  }
  #finish(): void {
    const { report } = this
    if (!report) return
    report.running = false
    this.#core.log(
      report.errors.length > 0 ? 'warn' : 'info',
      `scrub of ${report.path}: ${report.inodes} inodes, ${report.errors.length} errors`,
    )
    for (const done of this.#done.splice(0)) done(report)
  }
  #next(): void {
    if (this.#paused) {
      this.#halted = true
      return
    }
    if (this.report?.aborted) this.#queue = []
    const next = this.#queue.pop()
    if (next) this.#directory(next.ino, next.path, 0)
    else this.#finish()
  }

  #directory(ino: number, path: string, attempt: number): void {
    const core = this.#core
    const walk = {
      entries: [] as Dentry[],
      leaf: 0,
      after: '',
      version: -1,
      counts: new Map<number, number>(),
      header: undefined as OmapRead | undefined,
    }
    const stash = new Map<string, OmapRead>()
    // The comparison needs the whole directory in memory, even if it is larger than the cache.
    const pinned = new Set<Inode>()
    const pin = (inode: Inode): Inode => {
      if (!pinned.has(inode)) inode.pins++
      pinned.add(inode)
      return inode
    }
    const settle = (): void => {
      task.settled = true
      for (const inode of pinned) inode.pins--
    }
    const task: Task = {
      ticket: core.tasks.ticket(),
      settled: false,
      run: () => {
        const dir = pin(core.cache.byIno(ino))
        if (!dir.isDir) throw new MdsError('ENOTDIR')
        core.rstats.propagate()
        if (walk.version < 0) walk.version = dir.data.version
        const leaves = dir.data.frags.length === 0 ? [ROOT_FRAG] : dir.data.frags
        while (dir.data.version === walk.version && walk.leaf < leaves.length) {
          const code = leaves[walk.leaf] as number
          const page = core.cache.page(dir.frag(code), walk.after, PAGE_MAX, task.ticket, stash)
          walk.entries.push(...page.dentries)
          for (const { inode } of page.dentries) if (inode) pin(inode)
          walk.counts.set(code, (walk.counts.get(code) ?? 0) + page.dentries.length)
          stash.clear()
          walk.after = page.last
          if (!page.more) {
            walk.leaf++
            walk.after = ''
          }
        }
        if (!walk.header) {
          const take = (read: OmapRead): void => {
            walk.header = read
          }
          throw new LoadNeeded(fragOid(ino, ROOT_FRAG), { keys: [] }, take, `scrub ${task.ticket}`)
        }
        if (dir.data.version !== walk.version) {
          settle()
          if (attempt < ATTEMPTS_MAX) this.#directory(ino, path, attempt + 1)
          else {
            if (this.report) this.report.busy++
            this.#next()
          }
          return
        }
        const inodes = walk.entries.map((dentry) => dentry.inode ?? pin(core.cache.byIno(dentry.remoteIno)))
        const links = inodes.map((inode) => (inode.data.nlink > 1 && !inode.isDir ? core.cache.links(inode) : undefined))
        settle()
        this.#compare(dir, path, walk.entries, inodes, links, walk.counts, walk.header)
        this.#next()
      },
      fail: (error: MdsError) => {
        settle()
        // It may have been removed since it was queued.
        if (error.code !== 'ESTALE') this.#error(path, `${error.code} ${error.text}`)
        this.#next()
      },
    }
    core.tasks.start(task)
  }
  #compare(
    dir: Inode,
    path: string,
    entries: readonly Dentry[],
    inodes: readonly Inode[],
    links: readonly (readonly { readonly dir: number; readonly name: string }[] | undefined)[],
    counts: ReadonlyMap<number, number>,
    header: OmapRead | undefined,
  ): void {
    const core = this.#core
    const { data } = dir
    const { report } = this
    if (!report) return
    report.directories++
    report.inodes += entries.length
    const wrong = (what: string, has: unknown, should: unknown): void => {
      if (has !== should) this.#error(path, `${what} is ${String(has)}, should be ${String(should)}`)
    }
    let files = 0
    let subdirs = 0
    let rbytes = 0
    let rfiles = 0
    let rsubdirs = 1
    for (const [i, dentry] of entries.entries()) {
      const inode = inodes[i] as Inode
      const at = `${path}/${dentry.name}`
      if (inode.isDir) subdirs++
      else files++
      if (!fragContains(dentry.frag.code, nameHash(dentry.frag.dir.data, dentry.name)))
        this.#error(at, `the entry is stored in the wrong dirfrag (${dentry.frag.oid})`)
      if (inode.ino >= core.nextIno) this.#error(at, `inode number ${inode.ino.toString(16)} has not been allocated`)
      if (dentry.inode) {
        if (inode.isDir) {
          rbytes += inode.data.accounted.rbytes
          rfiles += inode.data.accounted.rfiles
          rsubdirs += inode.data.accounted.rsubdirs
        } else {
          rbytes += inode.data.size
          rfiles++
        }
      }
      const names = links[i]
      if (names) {
        if (names.length !== inode.data.nlink) this.#error(at, `nlink is ${inode.data.nlink}, but the link table has ${names.length} links`)
        if (!names.some((link) => link.dir === dir.ino && link.name === dentry.name))
          this.#error(at, 'this link is missing from the link table')
        const [first] = names
        if (dentry.inode && (first?.dir !== dir.ino || first.name !== dentry.name))
          this.#error(at, 'the link table has a different primary link')
      } else if (!dentry.inode) this.#error(at, 'the entry is a hard link to an inode whose link count is 1')
      else if (inode.data.nlink !== 1 && !inode.isDir) this.#error(at, `nlink is ${inode.data.nlink}, should be 1`)
      if (inode.isDir && this.#recursive) this.#queue.push({ ino: inode.ino, path: at })
    }
    wrong('files', data.files, files)
    wrong('subdirs', data.subdirs, subdirs)
    wrong('rbytes', data.rstat.rbytes, rbytes)
    wrong('rfiles', data.rstat.rfiles, rfiles)
    wrong('rsubdirs', data.rstat.rsubdirs, rsubdirs)
    if (!isFragTree(data.frags)) this.#error(path, 'the dirfrags do not cover the whole directory')
    for (const [code, count] of counts) wrong(`the number of entries in ${fragOid(dir.ino, code)}`, dir.frag(code).entries, count)
    this.#backtrace(dir, path, header)
  }
  #backtrace(dir: Inode, path: string, header: OmapRead | undefined): void {
    const oid = fragOid(dir.ino, ROOT_FRAG)
    try {
      const bytes = this.#core.overlay.header(oid) ?? header?.header
      if (!bytes || bytes.byteLength === 0) throw new CorruptRecord(oid, '', 'the header is missing')
      const { parent, name } = unseal(pb.MdsFnode, bytes, oid, '')
      const at = dir.dentry
      if (at && (parent !== at.frag.dir.ino || name !== at.name))
        this.#error(path, `the backtrace in ${oid} wrongly points to '${name}' in directory ${parent.toString(16)}`)
    } catch (thrown) {
      if (!(thrown instanceof CorruptRecord)) throw thrown
      this.#error(path, thrown.text)
    }
  }
}
