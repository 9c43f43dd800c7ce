// Mutants of the code for Ceph's protocol, for the workloads whose clients use it.
import { type Mutant, where } from './plant.ts'

const mutant = where({ workload: 'ceph-objects' })
const inTakeOvers = where({ workload: 'ceph-objects', where: ({ theme }) => theme === 'takeOvers' })
const withShortTickets = where({ workload: 'ceph-objects', where: ({ options }) => 'auth_service_ticket_ttl_ms' in options })
const inListedSplits = where({ workload: 'ceph-objects', where: ({ changePgNum, arrivals }) => changePgNum && arrivals })
const onSmallDisks = where({ workload: 'ceph-space' })
const withPoolSnaps = where({ workload: 'ceph-poolsnaps' })
const underGarbage = where({ workload: 'ceph-garbage' })
const ofLibrados = where({ workload: 'ceph-librados' })

export const cephMutants: readonly Mutant[] = [
  inTakeOvers(
    'Ceph: a dropped request gets newer maps, and no backoff',
    'src/osd/ceph/request.ts',
    'this.#client.backoffs.block(this.#op)',
    'this.#client.shareMaps()',
  ),
  inTakeOvers(
    'Ceph: a backoff that cannot be lifted immediately is forgotten',
    'src/osd/ceph/backoffs.ts',
    'this.#blocks.size === 0 || this.#wire.closed',
    'true',
  ),
  onSmallDisks(
    'Ceph: requests in flight overtake a dropped request',
    'src/osd/ceph/backoffs.ts',
    'this.#blocks.size > 0 && this.#blocks.has(keyOf(op))',
    'false',
  ),
  inTakeOvers('Ceph: each attempt counts as a new request', 'src/osd/ceph/accept.ts', 'tid: op.tid }', 'tid: op.tid + op.attempt * 1e6 }'),
  inTakeOvers(
    'Ceph: a reply does not name its attempt',
    'src/osd/ceph/reply.ts',
    'writeOsdOpReply(op,',
    'writeOsdOpReply({ ...op, attempt: 0 },',
  ),
  inTakeOvers(
    'Ceph: a failed write is executed again when it is resent',
    'src/osd/pg/ops.ts',
    'if (logged) {',
    'if (logged && logged.returnCode >= 0) {',
  ),
  mutant(
    'Ceph: the blocklist does not fence its clients',
    'src/osd/pg/ops.ts',
    '!this.#pg.host.map.isBlocklisted(',
    'op.dialect || !this.#pg.host.map.isBlocklisted(',
    { file: 'src/osd/clients/access.ts', find: ') return -errno.ESHUTDOWN', put: ' && !session.speaksCeph) return -errno.ESHUTDOWN' },
  ),
  inListedSplits(
    'Ceph: a split PG continues a listing at a position of its child',
    'src/osd/ceph/pg-ops.ts',
    'ancestorOf(from.hash, pool.pgNum) !== seed && !isFirst',
    'false',
  ),
  mutant('Ceph: a listing skips the object between two pages', 'src/osd/ceph/pg-ops.ts', 'snap: BEFORE_HEAD', 'snap: 0'),
  onSmallDisks('Ceph: a write that should wait for free space is refused', 'src/osd/pg/ops.ts', 'dialect?.putOffForRoom()', 'false'),
  mutant(
    'Ceph: the next monitor assigns a different global id',
    'src/ceph/auth/by-key.ts',
    'const holder = { name, globalId,',
    'const holder = { name, globalId: drawGlobalId(random),',
  ),
  withShortTickets('Ceph: tickets are not renewed', 'src/ceph/auth/by-key.ts', 'if (host.isCurrent()) session', 'if (false) session'),
  withPoolSnaps(
    'Ceph: the reply to a pool operation names the epoch before it',
    'src/mon/ceph/pool-ops.ts',
    'epoch: version,',
    'epoch: version - 1,',
  ),
  underGarbage(
    'Ceph: a message that cannot be decoded crashes the daemon',
    'src/ceph/messenger/session.ts',
    'this.#fail(error)\n    } finally',
    'throw error\n    } finally',
  ),
  ofLibrados(
    "Ceph's protocol in librados: a split does not resend the PG's requests",
    'src/librados/ceph/ports.ts',
    'pool.pgNum, pool.pgNumPending, pool.pgNumEpoch, isFull',
    'isFull',
  ),
  ofLibrados(
    "Ceph's protocol in librados: a full pool does not resend its writes",
    'src/librados/ceph/ports.ts',
    'isFull(map, pool)]',
    ']',
  ),
  ofLibrados(
    "Ceph's protocol in librados: the end of a backoff resends nothing",
    'src/librados/ceph/osd-link.ts',
    'if (!lifted) return',
    'if (lifted || !lifted) return',
  ),
]
