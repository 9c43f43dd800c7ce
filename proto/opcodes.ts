// OpCode: the steps of a compound operation (Op.code in client.proto). They are sent on the wire and stored in PG logs, so never reuse a
// number.
export const OpCode = {
  // reads
  read: 1,
  stat: 2,
  getXattr: 3,
  getXattrs: 4,
  omapGet: 5,
  omapGetByKeys: 6,
  omapGetHeader: 7,
  sparseRead: 8,
  assertExists: 9,
  assertVersion: 10,
  cmpXattr: 11,
  omapCmp: 12,
  cmpExt: 13,
  checksum: 14,
  listWatchers: 15,
  listSnaps: 16,
  /** Used only between OSDs. */
  copyGet: 17,
  omapGetKeys: 18,
  // writes
  create: 32,
  write: 33,
  writeFull: 34,
  append: 35,
  truncate: 36,
  zero: 37,
  remove: 38,
  setXattr: 39,
  rmXattr: 40,
  omapSet: 41,
  omapRm: 42,
  omapRmRange: 43,
  omapClear: 44,
  omapSetHeader: 45,
  writeSame: 46,
  copyFrom: 47,
  rollback: 48,
  setAllocHint: 49,
  stage: 50,
  writeStaged: 51,
  // reads or writes, depending on the method
  exec: 64,
  watch: 65,
  notify: 66,
  notifyAck: 67,
} as const
export type OpCode = (typeof OpCode)[keyof typeof OpCode]

/**
 * OsdOp.flags. With `fullTry`, a write is attempted even if the pool or a disk is full. With `uncommitted`, a read may see earlier writes
 * before they are durable, instead of waiting for them.
 */
export const OpFlag = { write: 1, read: 2, fullTry: 4, uncommitted: 8 } as const

/** Op.cmp: the required relation between the stored value and the operand. */
export const CmpOp = { eq: 1, ne: 2, gt: 3, gte: 4, lt: 5, lte: 6 } as const
/** Op.cmpMode of cmpXattr: compare bytes, or compare a number that is stored as decimal text. */
export const CmpMode = { bytes: 0, numbers: 1 } as const

/** LockState.type, and LockLockOp.flags, of the object class `lock`. */
export const ObjectLock = { none: 0, exclusive: 1, shared: 2 } as const
export const ObjectLockFlag = { mayRenew: 1, mustRenew: 2 } as const

/** Op.watchOp: the action of a `watch` step on the watch with that cookie. */
export const WatchOp = { watch: 1, unwatch: 2, reconnect: 3, ping: 4 } as const

/** Returns whether a step changes the object. For `exec`, the class method determines this. */
export const isWriteOp = (code: number): boolean => code >= 32 && code < 64
