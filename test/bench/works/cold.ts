// Measures small requests in a server's first seconds, before its code is optimised. Each turn starts a new server of the side's kind.
import type { S3Keys } from '../../support/program.ts'
import { counting, quietMachine } from '../cpu.ts'
import { COLD_SECONDS } from '../rows.ts'
import type { Contender, Server } from '../sides/side.ts'
import { prepareLoad } from './s3-requests.ts'
import { type Figure, figure, type Work } from './work.ts'

/** The most keys that PUT can write, and the keys that are written before GET begins. */
const KEYS = { put: 100_000, get: 1000 }

async function measure(server: Server, verb: keyof typeof KEYS): Promise<Figure> {
  const [target, set] = [server.s3 as S3Keys, { prefix: 'cold-', keys: KEYS[verb], bytes: 4096 }]
  if (verb === 'get') await (await prepareLoad(target, 'put', set, 0))()
  const load = await prepareLoad(target, verb, set, COLD_SECONDS)
  const costs = counting(server.pids)
  const { ops, seconds } = await load()
  return figure(ops / seconds, ops, costs(), server)
}

export const coldWorks = (contenders: readonly Contender<Server>[]): Work<Server>[] =>
  (['put', 'get'] as const).map((verb) => ({
    rows: [`cold-${verb}`],
    startsOwnServer: true,
    async run(warm) {
      let server: Server | undefined
      await warm.pause()
      try {
        await quietMachine()
        server = await (contenders.find(({ name }) => name === warm.name) as Contender<Server>).start()
        return { [`cold-${verb}`]: await measure(server, verb) }
      } finally {
        await server?.end()
        await warm.resume()
      }
    },
  }))
