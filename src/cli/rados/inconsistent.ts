import { sepiolaOnly } from '../common/sepiola-only.ts'
import { json } from '../common/text.ts'
import { POOL, radosCommand } from './command.ts'

interface InconsistencyReport {
  readonly epoch: number
  readonly inconsistents: readonly {
    readonly object?: { readonly name: string; readonly nspace: string; readonly snap: string | number }
    readonly name?: string
    readonly nspace?: string
    readonly snap?: string | number
    readonly errors: readonly string[]
    readonly shards?: readonly { readonly osd: number; readonly shard?: number; readonly errors: readonly string[] }[]
  }[]
}

/** Declares a command that the PG's primary answers under the same name. */
const reportCommand = (prefix: string, summary: string) =>
  radosCommand({
    name: prefix,
    summary,
    arguments: { PGID: 'a placement group ID, such as 3.1f' },
    async run({ args: [pgid = ''], io, connect }) {
      const rados = await sepiolaOnly(connect, `rados ${prefix}`, "use Ceph's 'rados' program instead")()
      const { json } = await rados.tellPg(pgid, { prefix }, { signal: io.signal })
      if (io.format !== 'plain') {
        io.out(`${JSON.stringify(json, undefined, io.format === 'json' ? 0 : 4)}\n`)
        return
      }
      for (const { object, name, nspace, snap, errors, shards = [] } of (json as InconsistencyReport).inconsistents) {
        const id = object ?? { name, nspace, snap }
        io.out(`${id.nspace ? `${id.nspace}/` : ''}${id.name} ${id.snap}: ${errors.join(', ')}\n`)
        for (const { osd, shard, errors: wrong } of shards) {
          if (wrong.length > 0) io.out(`  osd.${osd}${shard === undefined ? '' : ` shard ${shard}`}: ${wrong.join(', ')}\n`)
        }
      }
    },
  })

export const INCONSISTENCY_COMMANDS = [
  radosCommand({
    name: 'list-inconsistent-pg',
    summary: 'Lists the PGs in which a scrub has found errors.',
    arguments: { POOL },
    run: async ({ args: [pool = ''], io, connect }) => json(io, await (await connect()).inconsistentPgs(pool, { signal: io.signal })),
  }),
  reportCommand(
    'list-inconsistent-obj',
    'Lists the inconsistent objects that the last scrub of a PG found, with the errors of each replica.',
  ),
  reportCommand('list-inconsistent-snapset', 'Lists the objects whose stored snapshot versions (clones) do not match their metadata.'),
]
