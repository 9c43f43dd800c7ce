// Identifies a file system, and tries on it what the stores need.
import { mkdtempSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { utf8 } from '../../base/mod.ts'
import { fileError } from './errors.ts'
import { nodeKv } from './kv.ts'
import { thisSystem } from './system.ts'
import { discard } from './trial.ts'

/** `overlay` is the root of a container, and `fuse` may stand for any of the other kinds. */
export type FileSystemKind = 'disk' | 'memory' | 'network' | 'overlay' | 'fuse' | 'without links'
export interface FileSystemType {
  readonly name: string
  readonly kind: FileSystemKind
}

/** The types that Linux's statfs(2) reports. */
const TYPES: Readonly<Record<FileSystemKind, Readonly<Record<string, number>>>> = {
  disk: { ext4: 0xef53, XFS: 0x58465342, btrfs: 0x9123683e, ZFS: 0x2fc12fc1, F2FS: 0xf2f52010, bcachefs: 0xca451a4e },
  memory: { tmpfs: 0x01021994, ramfs: 0x858458f6 },
  network: { NFS: 0x6969, CIFS: 0xff534d42, SMB: 0xfe534d42, '9p': 0x01021997, CephFS: 0x00c36400 },
  overlay: { overlay: 0x794c7630 },
  fuse: { FUSE: 0x65735546 },
  'without links': { FAT: 0x4d44, exFAT: 0x2011bab0 },
}

/** Returns undefined for an unknown type, and on systems other than Linux, whose numbers are not stable. */
export function fileSystemTypeOf(path: string): FileSystemType | undefined {
  if (thisSystem !== 'linux') return undefined
  const type = Number(BigInt.asUintN(32, statfsSync(path, { bigint: true }).type))
  for (const [kind, types] of Object.entries(TYPES))
    for (const [name, number] of Object.entries(types)) if (number === type) return { name, kind: kind as FileSystemKind }
  return undefined
}

/**
 * Runs a small store in a temporary subfolder, and removes it again. The store takes a lock, syncs files and folders, and maps a table into
 * memory. @throws SepiolaError, with the remedy if the file system is the cause.
 */
export async function tryStoreIn(folder: string): Promise<void> {
  let scratch: string
  try {
    scratch = mkdtempSync(join(folder, '.sepiola-trial-'))
  } catch (cause) {
    throw fileError(`cannot create a folder in ${folder}`, cause)
  }
  try {
    const key = utf8('a')
    const kv = await nodeKv.open(scratch)
    try {
      await kv.batch([{ type: 'put', key, value: key }], { sync: true })
    } finally {
      await kv.close()
    }
    // Opening moves the log into a table, and reads that table.
    const reopened = await nodeKv.open(scratch)
    await reopened.getMany([key]).finally(() => reopened.close())
  } finally {
    discard(scratch)
  }
}
