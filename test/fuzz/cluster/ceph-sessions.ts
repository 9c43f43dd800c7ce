// The lossless sessions of an MDS. A client sends commands, loses its connection and continues, and one frame of each connection is mutated
// on the way: of the handshake, of the reconnection, an acknowledgement or a message.
import { encode } from '../../../src/ceph/encoding/mod.ts'
import { COMMAND } from '../../../src/ceph/mod.ts'
import { currentFsMap } from '../../../src/cephfs/client/tell.ts'
import { Link } from '../../sim/ceph-client/wire/link.ts'
import type { Target } from '../engine/target.ts'
import { mutateJson } from '../mutate/json.ts'
import { cephClientOf } from './ceph-client.ts'
import { mutateCephFrame, tampering } from './handshakes.ts'
import { startSimulated } from './simulated.ts'

interface Input {
  readonly command: string
  /** Which write of a connection is mutated, or -1 for none. */
  readonly write: number
  /** Whether the first connection is left intact, so that the mutation reaches the reconnection. */
  readonly sparesFirst: boolean
  readonly seed: number
}

const ANSWER_MS = 50
const COMMAND_MS = 40_000
const COMMANDS = [
  { prefix: 'get_command_descriptions' },
  { prefix: 'client ls', filters: ['state=open', 'client_metadata.root=/'], format: 'json' },
  { prefix: 'session evict', filters: ['auth_name=nobody', 'reconnecting=true', 'id=99'] },
  { prefix: 'dump inode', number: 1 },
  { prefix: 'scrub start', path: '/', scrubops: ['recursive'] },
  { prefix: 'perf dump', logger: 'mds' },
]

export const mds: Target<Input> = async (harness) => {
  const simulated = await startSimulated(harness, { hasFiles: true })
  const client = await cephClientOf(simulated)
  return {
    ...simulated.checks,
    generate: (draw) => ({
      command: mutateJson(draw, draw.pick(COMMANDS), { max: 200_000 }),
      write: draw.chance(0.3) ? -1 : draw.pick([1, 2, 4, 5, 5, 5, 6, 7]),
      sparesFirst: draw.chance(0.7),
      seed: draw.below(1e9),
    }),
    async send(input) {
      const { addr } = (await simulated.run(currentFsMap(simulated.admin))).daemons[0]!
      const { context, entity, address, authenticate } = client.approachMds(input.seed, addr!)
      const tampered = tampering(context.env, input, mutateCephFrame).network
      let dials = 0
      const connect: typeof tampered.connect = (...args) =>
        (dials++ === 0 && input.sparesFirst ? context.env.network : tampered).connect(...args)
      let answers = 0
      const link = new Link({ ...context, env: { ...context.env, network: { ...tampered, connect } } }, entity, address, {
        authenticate,
        onMessage: () => answers++,
        onRefused() {},
        onReset() {},
      })
      const patienceMs = input.write < 0 ? COMMAND_MS : ANSWER_MS
      for (const tid of [1, 2]) {
        if (tid === 2) link.interrupt()
        link.send({ type: COMMAND.type, tid, front: Buffer.from(encode(COMMAND.front, { parts: [input.command] })) })
        await client.runUntil(() => answers === tid, patienceMs)
      }
      link.close()
      if (input.write < 0 && answers !== 2) throw new Error(`two commands got ${answers} answers`)
      return answers === 2
    },
  }
}
