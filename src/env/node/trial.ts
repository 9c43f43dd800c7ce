// A disk and a KV provider on which stopped stores can be opened on trial, without changing their folders. LevelDB writes whenever it opens
// a store, so it gets a temporary folder, with links to the tables, which never change, and with copies of the other files.
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { isRecoveryFile, KV_FILE, RECOVERY_FOLDER } from '../kv/files.ts'
import { MixedFiles } from '../kv/mixed-files.ts'
import type { Disk, Env, KvProvider } from '../types.ts'
import { nodeDisk } from './disk/disk.ts'
import { nodeKv } from './kv.ts'
import { entriesOf, removeEmptyFolder, removeFile } from './removal.ts'

function mirror(from: string, to: string, isOwn: (name: string) => boolean): void {
  for (const { name } of entriesOf(from)) {
    // Closing a descriptor of LOCK would release a lock that this process holds on it.
    if (!isOwn(name) || name.startsWith('LO')) continue
    if (name.endsWith('.ldb') || name.endsWith('.sst')) symlinkSync(resolve(from, name), join(to, name))
    else writeFileSync(join(to, name), readFileSync(join(from, name)), { mode: 0o600 })
  }
}

/** Removes a temporary store. */
export function discard(scratch: string): void {
  for (const folder of [join(scratch, RECOVERY_FOLDER), scratch]) {
    for (const entry of entriesOf(folder)) if (!entry.isDirectory()) removeFile(join(folder, entry.name))
    removeEmptyFolder(folder)
  }
}

const trialKv: KvProvider = {
  async open(path) {
    const scratch = mkdtempSync(join(tmpdir(), 'sepiola-trial-'))
    try {
      mirror(path, scratch, (name) => KV_FILE.test(name))
      mkdirSync(join(scratch, RECOVERY_FOLDER))
      mirror(join(path, RECOVERY_FOLDER), join(scratch, RECOVERY_FOLDER), isRecoveryFile)
      const kv = await nodeKv.open(scratch)
      return { ...kv, close: () => kv.close().finally(() => discard(scratch)) }
    } catch (error) {
      discard(scratch)
      throw error instanceof MixedFiles ? new MixedFiles(error.evidence.replaceAll(scratch, () => path)) : error
    }
  },
}

const trialDisk: Disk = {
  ...nodeDisk,
  open: (path) => nodeDisk.open(path, 'r'),
  lock: async () => ({ release: async () => {} }),
}

/** It takes no locks, so the caller must know that the stores are closed. A store that has lost data does not open. */
export const onTrial: Pick<Env, 'disk' | 'kv'> = { disk: trialDisk, kv: trialKv }
