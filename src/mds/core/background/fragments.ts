// Directory fragmentation. A dirfrag that grows too large is split in two, and two small siblings are merged. The new objects are written
// before anything refers to them. One journal event then switches the directory to them.

import { ownCopy } from '../../../base/mod.ts'
import { canSplit, fragContains, nameHash, parentFrag, parseKey, ROOT_FRAG, sortFrags, splitFrag } from '../format/frag.ts'
import { fnode } from '../metadata/batch.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, type MdsError, WaitNeeded } from '../metadata/errors.ts'
import { type Frag, type Inode, isNull } from '../metadata/inode.ts'
import type { Overlay } from '../metadata/overlay.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { NewObject } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Task, Tasks } from '../runtime/tasks.ts'
import type { Purge } from './purge.ts'

const PARALLEL = 2

export interface FragmentsHost extends PartHost {
  readonly jobs: Pick<Jobs, 'start'>
  readonly options: Pick<CoreOptions, 'mergeSize' | 'splitSize'>
  readonly overlay: Pick<Overlay, 'abandonRead' | 'beginRead' | 'changedSince'>
  readonly purge: Pick<Purge, 'names' | 'objects' | 'touches'>
  readonly tasks: Pick<Tasks, 'start' | 'ticket' | 'wake'>
}

export class Fragments {
  readonly #core: FragmentsHost
  readonly #candidates = new Set<Inode>()
  readonly #moving = new Set<Inode>()

  constructor(core: FragmentsHost) {
    this.#core = core
  }
  /** Marks a directory whose entries have changed, to be checked on the next tick. */
  consider(dir: Inode): void {
    this.#candidates.add(dir)
  }
  get isBusy(): boolean {
    return this.#moving.size > 0
  }
  /** @throws WaitNeeded while this directory is being split or merged. */
  waitUnlessStable(dir: Inode): void {
    if (this.#moving.has(dir)) throw new WaitNeeded([dir])
  }

  tick(): void {
    const candidates = [...this.#candidates]
    this.#candidates.clear()
    for (const dir of candidates) {
      if (this.#moving.size >= PARALLEL) this.#candidates.add(dir)
      else if (dir.dentry && dir.data.nlink > 0 && !this.#moving.has(dir)) this.#look(dir)
    }
  }
  #look(dir: Inode): void {
    const { splitSize, mergeSize } = this.#core.options
    const leaves = dir.data.frags.length === 0 ? [ROOT_FRAG] : dir.data.frags
    for (const code of leaves) {
      const frag = dir.frag(code)
      if (frag.entries > splitSize && canSplit(code)) {
        const [low, high] = splitFrag(code)
        this.#move(dir, [frag], [dir.frag(low), dir.frag(high)])
        return
      }
    }
    for (const code of dir.data.frags) {
      const { parent, sibling } = parentFrag(code)
      if (!dir.data.frags.includes(sibling)) continue
      const [a, b] = [dir.frag(code), dir.frag(sibling)]
      if (!a.isCounted || !b.isCounted || a.entries + b.entries >= mergeSize) continue
      this.#move(dir, [a, b], [dir.frag(parent)])
      return
    }
  }

  #move(dir: Inode, from: readonly Frag[], to: readonly Frag[]): void {
    const core = this.#core
    // A pending purge from an earlier split or merge would delete the new entries.
    if (to.some((frag) => core.purge.touches(frag.oid)) || from.some((frag) => core.purge.touches(frag.oid))) {
      this.#candidates.add(dir)
      return
    }
    this.#moving.add(dir)
    dir.pins++
    const since = core.seq
    for (const frag of from) {
      frag.frozen = true
      core.overlay.beginRead(frag.oid)
    }
    this.#readAll(from, (entries, error) => {
      if (!entries) {
        core.log('warn', `cannot split or merge the dirfrags of directory ${dir.ino.toString(16)}: ${error}`)
        this.#end(dir, from)
        return
      }
      this.#write(dir, from, to, entries, since)
    })
  }
  #write(dir: Inode, from: readonly Frag[], to: readonly Frag[], entries: readonly (readonly [string, Uint8Array])[], since: number): void {
    const core = this.#core
    const shares = new Map<Frag, [string, Uint8Array][]>(to.map((frag) => [frag, []]))
    const counts = new Map<Frag, number>(to.map((frag) => [frag, 0]))
    for (const [key, value] of entries) {
      const frag = fragOfKey(dir, to, key)
      shares.get(frag)?.push([key, value])
      if (parseKey(key)?.last === 0) counts.set(frag, (counts.get(frag) ?? 0) + 1)
    }
    for (const frag of to) {
      frag.entries = counts.get(frag) ?? 0
      frag.isCounted = true
      frag.clear()
    }
    const objects: NewObject[] = to.map((frag) => ({ oid: frag.oid, header: fnode(frag), entries: shares.get(frag) ?? [] }))
    core.jobs.start({ kind: 'writeObjects', objects }, 0, (_value, error) => {
      if (error !== undefined) {
        core.log('warn', `cannot split or merge the dirfrags of directory ${dir.ino.toString(16)}: ${error}`)
        this.#end(dir, from)
        return
      }
      this.#switch(dir, from, to, since)
      this.#end(dir, from)
    })
  }
  #switch(dir: Inode, from: readonly Frag[], to: readonly Frag[], since: number): void {
    const core = this.#core
    // The names were frozen, but the inodes embedded in their dentries may have changed.
    const changed = from.flatMap((frag) => [...core.overlay.changedSince(frag.oid, since)])
    core.change('fragment', (txn) => {
      for (const [key, value] of changed) txn.put(fragOfKey(dir, to, key).oid, key, value)
      const leaves = dir.data.frags.filter((code) => !from.some((f) => f.code === code)).concat(to.map((f) => f.code))
      txn.touch(dir)
      dir.data.frags = leaves.length === 1 && leaves[0] === ROOT_FRAG ? [] : sortFrags(leaves)
      const whole = from.every((f) => f.state === 'complete')
      for (const frag of to) frag.state = whole ? 'complete' : 'partial'
      for (const old of from) {
        for (const dentry of old.dentries.values()) {
          if (isNull(dentry) && whole) continue
          const frag = to.find((f) => fragContains(f.code, nameHash(dir.data, dentry.name))) as Frag
          dentry.frag = frag
          frag.dentries.set(dentry.name, dentry)
        }
        old.clear()
        if (old.code === ROOT_FRAG) {
          old.entries = 0
          core.purge.names(txn, dir.ino, old.oid)
          txn.touchFrag(old)
        } else {
          core.purge.objects(txn, dir.ino, [old.oid])
          dir.frags.delete(old.code)
        }
      }
    })
  }
  #end(dir: Inode, from: readonly Frag[]): void {
    for (const frag of from) {
      frag.frozen = false
      this.#core.overlay.abandonRead(frag.oid)
    }
    this.#moving.delete(dir)
    dir.pins--
    this.#candidates.add(dir)
    this.#core.tasks.wake(dir)
  }

  #readAll(frags: readonly Frag[], done: (entries: [string, Uint8Array][] | undefined, error: string) => void): void {
    const core = this.#core
    const entries: [string, Uint8Array][] = []
    let at = 0
    let after = ''
    const task: Task = {
      ticket: core.tasks.ticket(),
      settled: false,
      run() {
        const frag = frags[at]
        if (frag) {
          const range = { after, max: PAGE_MAX }
          throw new LoadNeeded(
            frag.oid,
            range,
            (read) => {
              for (const [key, value] of read.entries) entries.push([key, ownCopy(value)])
              if (read.more) after = read.entries.at(-1)?.[0] ?? after
              else {
                at++
                after = ''
              }
            },
            `fragments ${task.ticket}`,
          )
        }
        task.settled = true
        done(entries, '')
      },
      fail(error: MdsError) {
        task.settled = true
        done(undefined, `${error.code} ${error.text}`)
      },
    }
    core.tasks.start(task)
  }
}

const fragOfKey = (dir: Inode, frags: readonly Frag[], key: string): Frag => {
  const hash = nameHash(dir.data, parseKey(key)?.name ?? key)
  return frags.find((frag) => fragContains(frag.code, hash)) as Frag
}
