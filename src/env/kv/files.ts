// The file names in the folder of an ordered store: LevelDB's own (db/filename.cc), and the markers that Sepiola adds.
export const KV_FILE = /^(CURRENT|LOCK|LOG|LOG\.old|MANIFEST-\d+|\d{6,}\.(log|ldb|sst|dbtmp)|DAMAGED|SALVAGE-(MOVING|REBUILDING|REPORT))$/
/** The subfolder from which a store repairs itself. Its files have LevelDB's names, or are parity files. */
export const RECOVERY_FOLDER = 'recovery'
/** The subfolder in which a salvage writes the new store. It is on the store's file system even if the store's folder is a mount point. */
export const SALVAGE_FOLDER = 'salvage'
export const isRecoveryFile = (name: string): boolean =>
  KV_FILE.test(name.endsWith('.parity') ? `${name.slice(0, -'.parity'.length)}.ldb` : name)
