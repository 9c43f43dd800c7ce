// The request scheduler of an SFTP session. A client may pipeline requests, and must see the same results as if they ran sequentially. Each
// request declares the paths that it accesses and waits for every earlier request that conflicts with it. Other requests run concurrently.
// Paths are compared as strings. Two paths to the same file (through a symbolic or hard link) count as different files, which matters only
// to a client that does not wait for responses.

/**
 * An access to a path. `how` is one of:
 * - look: reads the attributes, or the bytes from `from` to `to`
 * - list: reads the directory's entries
 * - entry: creates or removes one entry in the directory
 * - change: changes the bytes or attributes
 * - tree: creates, removes or affects the path and everything below it
 */
export interface PathAccess {
  readonly path: string
  readonly how: 'look' | 'list' | 'entry' | 'change' | 'tree'
  readonly from?: number
  readonly to?: number
}

const isBelow = (path: string, above: string): boolean =>
  above === '/' ? path !== '/' : path.length > above.length && path[above.length] === '/' && path.startsWith(above)

export function conflict(a: PathAccess, b: PathAccess): boolean {
  if (a.path !== b.path) return (a.how === 'tree' && isBelow(b.path, a.path)) || (b.how === 'tree' && isBelow(a.path, b.path))
  const reads = (t: PathAccess): boolean => t.how === 'look' || t.how === 'list'
  if ((reads(a) && reads(b)) || (a.how === 'entry' && b.how === 'entry')) return false
  const apart = a.from !== undefined && b.from !== undefined && ((a.to as number) <= b.from || (b.to as number) <= a.from)
  return !apart
}

interface Entry {
  readonly touches: readonly PathAccess[]
  readonly start: () => void
  blockers: number
  readonly waiting: Entry[]
}

/** Admitted requests, in order of arrival. */
export class RequestScheduler {
  private readonly entries = new Set<Entry>()

  get size(): number {
    return this.entries.size
  }

  /**
   * Calls `run` as soon as all earlier conflicting requests have finished, which may be immediately. `run` must call `done` when it has
   * finished.
   */
  admit(touches: readonly PathAccess[], run: (done: () => void) => void): void {
    const entry: Entry = { touches, start: () => run(() => this.end(entry)), blockers: 0, waiting: [] }
    for (const earlier of this.entries) {
      if (!touches.some((t) => earlier.touches.some((e) => conflict(t, e)))) continue
      earlier.waiting.push(entry)
      entry.blockers++
    }
    this.entries.add(entry)
    if (entry.blockers === 0) entry.start()
  }

  private end(entry: Entry): void {
    if (!this.entries.delete(entry)) return
    for (const later of entry.waiting) if (--later.blockers === 0) later.start()
  }
}
