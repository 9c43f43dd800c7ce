// `sepiola rados list-inconsistent-pg|-obj|-snapset`: prints the errors that scrubs have found, in the format of `rados`.
import type { Rados } from '../../librados/mod.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json } from '../common/text.ts'

export type InconsistentVerb = (rados: Rados, args: readonly string[], cli: CliIo) => Promise<void>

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

function one(args: readonly string[], verb: string, what: string): string {
  const [word, ...rest] = args
  if (word === undefined || rest.length > 0) throw new UsageError(`rados ${verb} requires exactly one argument: ${what}`)
  return word
}

const ofPg =
  (verb: string): InconsistentVerb =>
  async (rados, args, cli) => {
    const { json } = await rados.tellPg(one(args, verb, 'PGID'), { prefix: verb }, { signal: cli.signal })
    if (cli.format !== 'plain') {
      cli.out(`${JSON.stringify(json, undefined, cli.format === 'json' ? 0 : 4)}\n`)
      return
    }
    for (const { object, name, nspace, snap, errors, shards = [] } of (json as InconsistencyReport).inconsistents) {
      const id = object ?? { name, nspace, snap }
      cli.out(`${id.nspace ? `${id.nspace}/` : ''}${id.name} ${id.snap}: ${errors.join(', ')}\n`)
      for (const { osd, shard, errors: wrong } of shards) {
        if (wrong.length > 0) cli.out(`  osd.${osd}${shard === undefined ? '' : ` shard ${shard}`}: ${wrong.join(', ')}\n`)
      }
    }
  }

const listPgs: InconsistentVerb = async (rados, args, cli) => {
  const pgs = await rados.inconsistentPgs(one(args, 'list-inconsistent-pg', 'POOL'), { signal: cli.signal })
  json(cli, pgs)
}

export const inconsistentVerbs: Readonly<Record<string, InconsistentVerb>> = {
  'list-inconsistent-pg': listPgs,
  'list-inconsistent-obj': ofPg('list-inconsistent-obj'),
  'list-inconsistent-snapset': ofPg('list-inconsistent-snapset'),
}
