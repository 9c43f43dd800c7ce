// Mutants of the rules by which the MDS serves Ceph's file system clients.
import { type Mutant, where } from './plant.ts'

const mutant = where({ workload: 'ceph-cephfs' })
const CLIENTS = 'src/mds/core/clients'

export const cephFilesMutants: readonly Mutant[] = [
  mutant(
    "CephFS: the MDS does not ask in a waiting client's name",
    `${CLIENTS}/caps.ts`,
    'if (inode.isFile && hasCephHolder(inode)) this.#unserved.add(inode)',
    '',
  ),
  mutant(
    'CephFS: a reader keeps its cache beside a writer',
    `${CLIENTS}/cap-rules.ts`,
    'if (issued & (Cap.fileShared | Cap.fileCache)) bits |= WRITE | Cap.fileLazy',
    '',
    { file: `${CLIENTS}/cap-rules.ts`, find: 'isCeph ? CACHING : FILE', put: 'isCeph ? Cap.fileExcl | Cap.fileBuffer : FILE' },
  ),
  mutant(
    'CephFS: a writer without a buffer keeps its own cache',
    `${CLIENTS}/cap-rules.ts`,
    '!isCeph || (grant | pending) & Cap.fileBuffer',
    'true',
  ),
  mutant('CephFS: caps are granted before all clients have reconnected', `${CLIENTS}/caps.ts`, ' || (demand.grant !== 0 && !isActive)', ''),
  mutant('CephFS: any answer ends a revoke', `${CLIENTS}/caps.ts`, 'if (!cap.isCeph) cap.issued = cap.pending', 'cap.issued = cap.pending'),
  mutant(
    'CephFS: messages that a broken connection lost are not sent again',
    'src/ceph/messenger/lossless-session.ts',
    'of this.#retained.values()) wire.send(',
    'of this.#retained.values()) if (tid < 0) wire.send(',
  ),
  mutant(
    'CephFS: a file that no client has open is purged',
    'src/mds/core/background/purge.ts',
    ' || cap.isCeph) return false',
    ') return false',
  ),
  mutant(
    'CephFS: a removed directory is purged while it is held',
    'src/mds/core/ops/names.ts',
    'inode.isDir && !hasCephHolder(inode)',
    'inode.isDir',
  ),
  mutant(
    'CephFS: a writer is not told of a new snapshot',
    'src/mds/core/core.ts',
    "if (op === 'grant' && cap.pending & Cap.fileWr) this.realms.refresh(session, cap)",
    '',
  ),
  mutant(
    'CephFS: the inode index does not follow a rename',
    'src/mds/core/metadata/txn.ts',
    'this.reindex(inode)\n    if (inode.isDir)',
    'if (inode.isDir)',
  ),
  mutant(
    "CephFS: a missing client's caps are given away before its lease has expired",
    `${CLIENTS}/sessions.ts`,
    'this.#renew(session)\n      this.#byId.set',
    'this.#byId.set',
  ),
  mutant(
    "CephFS: an evicted client's caps are given away before it has dropped its caches",
    `${CLIENTS}/evictions.ts`,
    'this.#core.monoMs < session.cachesValidUntil',
    'false',
  ),
  where({ tests: 'test/unit/mds/ceph-clients/access.test.ts' })(
    "CephFS: another client's own change of a mode is not waited for",
    'src/mds/core/ops/request.ts',
    'this.demand([[inode, EXCLUSIVE]])',
    '{}',
  ),
  mutant(
    'CephFS: a second writer does not learn the write limit that it asked for',
    `${CLIENTS}/cap-messages.ts`,
    'askedSize > cap.sentMaxSize ||',
    '',
  ),
]
