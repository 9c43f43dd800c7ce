// The list of every name that Sepiola creates in a data directory (layout.ts describes them). A name that is not listed here is never
// removed.
import { isRecoveryFile, KV_FILE, RECOVERY_FOLDER, SALVAGE_FOLDER } from '../env/mod.ts'
import type { FolderContents } from '../env/node/mod.ts'
import { DAEMON_FOLDER } from './daemon-folder.ts'
import type { DaemonKind } from './layout.ts'

/** The ownership mark of a data directory and of the folders in it (folder-ownership.ts). */
export const MARK = 'directory.id'
/** The file that records which data directory uses a daemon's folder, if that folder is or contains a symbolic link (linked-folders.ts). */
export const HOME = 'directory.path'

/** A file is first written under its name with a UUID appended (files.ts). Its copy has such a name too (copies/names.ts). */
const TEMPORARY_SUFFIX = /\.[0-9a-f]{8}-[0-9a-f-]{27}$/
function named(...names: (string | RegExp)[]): FolderContents['files'] {
  return {
    test(name) {
      const bare = name.replace(TEMPORARY_SUFFIX, '')
      return names.some((one) => (typeof one === 'string' ? one === bare : one.test(bare)))
    },
  }
}

const orderedStore: FolderContents = {
  files: KV_FILE,
  folders: [
    [named(RECOVERY_FOLDER), { files: { test: isRecoveryFile } }],
    [named(SALVAGE_FOLDER), { files: KV_FILE }],
  ],
  mayBeLinked: true,
}
const OF_EVERY_DAEMON = [MARK, HOME, 'keyring']

export const daemonContents: Readonly<Record<DaemonKind, FolderContents>> = {
  mon: {
    files: named(...OF_EVERY_DAEMON, 'mkfs.json', 'reserve'),
    folders: [[/^store\.db(\.(replaced|damaged)-\d{1,9})?$/, orderedStore]],
  },
  osd: {
    // A repair keeps the damaged originals under numbered names.
    // Stores of the first format have their write-ahead log in the file `log`.
    files: named(
      ...OF_EVERY_DAEMON,
      'mkfs.json',
      'osd.json',
      'block',
      'block.new',
      /^block\.damaged-\d{1,9}$/,
      'lock',
      'log',
      'memory.state',
      'reserve',
    ),
    folders: [[/^db(\.damaged-\d{1,9})?$/, orderedStore]],
  },
  mds: { files: named(...OF_EVERY_DAEMON) },
  rgw: { files: named(...OF_EVERY_DAEMON) },
}

/** The files of a snapshot that is being restored (restore-staging.ts). */
export const stagingContents: FolderContents = {
  files: named(MARK, 'cluster.json', 'keyring', /^(mon|osd|mds|rgw)\.[\w-]{1,64}~apart$/),
  folders: Object.entries(daemonContents).map(([kind, contents]) => [
    { test: (name) => name.startsWith(`${kind}.`) && DAEMON_FOLDER.test(name.replace(/~moving$/, '')) },
    contents,
  ]),
}

const runFiles = named(
  /^((mon|osd|mds|rgw)\.[\w-]{1,64}|dashboard|backup)\.(json|json\.lock|json\.stopped|json\.SIG[A-Z0-9]{1,8}|ended|paused|fault-uses|keep-memory)$/,
  /^(owner|partition|cuts|faults|setup)\.json$/,
  'faults.json.lock',
  'inline.lock',
  's3-keys-applied',
  'stores',
)

/** The files of the data directory itself, excluding the folders that have an ownership mark. */
export const directoryContents: FolderContents = {
  files: named(
    MARK,
    /^(cluster|joining|others|dashboard|disks|master-keys)\.json$/,
    /^(machine\.|ceph\.client\.admin\.)?keyring$/,
    'ceph.conf',
    'provisioning',
    'starting',
  ),
  folders: [
    [/^run$/, { files: runFiles }],
    [/^log$/, { files: /^((mon|osd|mds|rgw)\.[\w-]{1,64}|dashboard|service)\.log(\.old[1-9]\d{0,2})?$/ }],
    [/^tls$/, { files: named(/^(s3-)?(ca|ca-key|cert|key)\.pem$/) }],
    [/^sftp$/, { files: named('host_ed25519', 'password') }],
  ],
}
