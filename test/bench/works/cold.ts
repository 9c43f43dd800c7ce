// Measures small requests in a server's first seconds, before its code is optimised. Each turn starts a new server of the side's kind.
import type { S3Keys } from '../../support/program.ts'
import { counting } from '../cpu.ts'
import { COLD_SECONDS } from '../rows.ts'
import type { Contender, Server } from '../sides/side.ts'
import { onNewServer } from './new-server.ts'
import { prepareLoad, visit } from './s3-requests.ts'
import { type Figure, figure, type Work } from './work.ts'

/** The most keys that PUT can write, and the keys that are written before GET begins. */
const KEYS = { put: 100_000, get: 1000 }

async function measure(server: Server, verb: keyof typeof KEYS): Promise<Figure> {
  const [target, set] = [server.s3 as S3Keys, { prefix: 'cold-', keys: KEYS[verb], bytes: 4096 }]
  if (verb === 'get') await visit(target, 'put', set)
  const load = await prepareLoad(target, verb, set, COLD_SECONDS)
  const costs = counting(server.pids)
  const { ops, seconds } = await load()
  return figure(ops / seconds, ops, costs(), server)
}

export const coldWorks = (contenders: readonly Contender<Server>[]): Work<Server>[] =>
  (['put', 'get'] as const).map((verb) =>
    onNewServer(contenders, { rows: [`cold-${verb}`], run: async (server) => ({ [`cold-${verb}`]: await measure(server, verb) }) }),
  )
