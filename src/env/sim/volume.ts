// The capacity of a simulated file system, which the storages of several processes and a foreign program may share. It behaves as ext4, XFS and tmpfs:
// - A page takes space when it is first written, from the start of the call. Holes take none, and overwriting takes no more.
// - A write that does not fit stores the pages that do, and then fails with ENOSPC.
// - Truncating and removing a file release its space.
// - A sync needs no space in the file system. It can still fail with ENOSPC on a thin volume, which `SimMachine.syncError` simulates.
// The simulated LevelDB needs space for its logs and for opening, but has no background compactions.

export class SimVolume {
  readonly capacityBytes: number
  /** The identity of the file system that `Disk.space` reports. */
  readonly name: string | undefined
  /** The space used by another program. */
  foreignBytes = 0
  readonly #users = new Set<{ readonly usedBytes: number }>()

  constructor(capacityBytes: number, name?: string) {
    this.capacityBytes = capacityBytes
    this.name = name
  }

  add(user: { readonly usedBytes: number }): void {
    this.#users.add(user)
  }
  get freeBytes(): number {
    let usedBytes = this.foreignBytes
    for (const user of this.#users) usedBytes += user.usedBytes
    return Math.max(0, this.capacityBytes - usedBytes)
  }
  /** Simulates another program taking all free space. */
  fill(): void {
    this.foreignBytes += this.freeBytes
  }
}
