// The file names in the folder of an ordered store: LevelDB's own (db/filename.cc), and the DAMAGED marker that Sepiola adds.
export const KV_FILE = /^(CURRENT|LOCK|LOG|LOG\.old|MANIFEST-\d+|\d{6,}\.(log|ldb|sst|dbtmp)|DAMAGED)$/
