// PG-level operations of Ceph clients: listings of objects and of scrub results.
import { ALL_NAMESPACES, SepiolaError } from '../../base/mod.ts'
import { type OsdOp, StepCode } from '../../ceph/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import { readPg } from '../clients/listing.ts'
import type { Pg } from '../pg/pg.ts'
import { listInconsistent } from './inconsistencies.ts'
import { listObjects, type PgOpReply } from './listing.ts'
import { reply } from './reply.ts'
import type { CephClient } from './session.ts'
import { output } from './steps/mod.ts'

async function run(pg: Pg, pool: Pool, { steps: [step, more], locator }: OsdOp): Promise<PgOpReply> {
  if (!step || more) throw new SepiolaError('EINVAL', 'a PG operation must have exactly one step')
  if (step.code === StepCode.list || step.code === StepCode.listFiltered) return listObjects(pg, pool, locator.namespace, step)
  if (step.code === StepCode.listInconsistent) return { result: 0, output: listInconsistent(pg, step.input) }
  throw new SepiolaError('EOPNOTSUPP', `unsupported PG operation ${step.code}`)
}

export async function servePgOp(client: CephClient, op: OsdOp, pool: Pool): Promise<void> {
  // Scrub results include objects of every namespace.
  const namespace = op.steps[0]?.code === StepCode.listInconsistent ? ALL_NAMESPACES : op.locator.namespace
  const about = { pgid: op.pg, epoch: op.epoch, namespace }
  const answer = await readPg(client.host, client, about, (pg) => run(pg, pool, op))
  if (answer === 'retarget') client.backoffs.block(op)
  else if (typeof answer === 'number') reply(client, op, answer)
  else reply(client, op, answer.result, [output(answer.output)])
}
