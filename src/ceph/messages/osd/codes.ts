// Ceph's codes for the steps (sub-operations) of an operation, and their flags and errors (include/rados.h).
export const StepCode = {
  read: 0x1201,
  stat: 0x1202,
  mapExtents: 0x1203,
  sparseRead: 0x1205,
  notify: 0x1206,
  notifyAck: 0x1207,
  assertVersion: 0x1208,
  listWatchers: 0x1209,
  listSnaps: 0x120a,
  syncRead: 0x120b,
  tmapGet: 0x120c,
  omapGetKeys: 0x1211,
  omapGetValues: 0x1212,
  omapGetHeader: 0x1213,
  omapGetByKeys: 0x1214,
  omapCmp: 0x1219,
  checksum: 0x121f,
  cmpExt: 0x1220,
  getXattr: 0x1301,
  getXattrs: 0x1302,
  cmpXattr: 0x1303,
  call: 0x1401,
  list: 0x1505,
  listFiltered: 0x1506,
  listInconsistent: 0x1507,
  write: 0x2201,
  writeFull: 0x2202,
  truncate: 0x2203,
  zero: 0x2204,
  remove: 0x2205,
  append: 0x2206,
  tmapPut: 0x220b,
  create: 0x220d,
  rollback: 0x220e,
  watch: 0x220f,
  omapSet: 0x2215,
  omapSetHeader: 0x2216,
  omapClear: 0x2217,
  omapRemove: 0x2218,
  copyFrom: 0x221a,
  setAllocHint: 0x2223,
  writeSame: 0x2226,
  omapRemoveRange: 0x222c,
  copyFrom2: 0x222d,
  setXattr: 0x2301,
  removeXattr: 0x2304,
  tmapUpdate: 0x320a,
} as const

/** Whether the step applies to a whole PG rather than to an object. */
export const isPgStep = (code: number): boolean => (code & 0x0f00) === 0x0500

/** Flags of a whole operation. */
export const OsdOpFlag = {
  ack: 0x1,
  onNvram: 0x2,
  onDisk: 0x4,
  read: 0x10,
  write: 0x20,
  orderSnap: 0x40,
  balanceReads: 0x100,
  parallelExec: 0x200,
  ofPg: 0x400,
  localizeReads: 0x2000,
  orderedAsWrite: 0x4000,
  fullTry: 0x80_0000,
  fullForce: 0x100_0000,
  returnOutputs: 0x400_0000,
} as const

export const WatchStep = { unwatch: 0, watch: 3, reconnect: 5, ping: 7 } as const

/** Error numbers with a special meaning in Ceph: EOLDSNAPC and OSD_WRITETOOBIG. */
export const OsdErrno = { oldSnapContext: 85, writeTooBig: 90 } as const
