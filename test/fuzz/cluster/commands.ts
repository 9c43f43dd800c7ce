// An administrator's commands to the monitors and to single daemons, generated from the tables that describe them.
import assert from 'node:assert/strict'
import {
  type CommandDescriptions,
  fromUtf8,
  mdsCommandDescriptions,
  monCommandDescriptions,
  osdCommandDescriptions,
  pgCommandDescriptions,
  utf8,
} from '../../../src/base/mod.ts'
import { tellMds } from '../../../src/cephfs/client/tell.ts'
import { accepts, checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateText, NUMBERS, oddText } from '../mutate/text.ts'
import { startSimulated } from './simulated.ts'

type Values = readonly (string | number | boolean)[]

/** These would rightly end the quorum. */
export const CHANGES_MEMBERS = /^mon (add|rm|remove|set-addrs)$/

/** By a pattern for the argument's name: values that get past the first checks. */
const plausible: [RegExp, Values][] = [
  [/^yes_i|^force$|^sure$/, [true, '--yes-i-really-mean-it']],
  [/pool|^(meta)?data$/, ['data', 'data', 'ec', 'new']],
  [/^pgid$/, ['1.0', '3.0']],
  [/^(ids?|osd|osdname)$/, [0, 1, 'osd.2', 3]],
  [/^(who|entity|role)/, ['client.fuzz', 'client.new', 'osd.0', 'osd', 'mds.a', 0]],
  [/^(fs|fs_name|filesystem|vol_name)$/, ['cephfs']],
  [/^caps$/, ['mon', 'allow r', 'osd', '/', 'rw']],
  [
    /^(var|field)$/,
    [
      'size',
      'min_size',
      'pg_num',
      'crush_rule',
      'target_size_ratio',
      'max_bytes',
      'max_mds',
      'max_file_size',
      'session_timeout',
      'osd_max_backfills',
      'all',
    ],
  ],
  [/^(args|loc|profile)$/, ['host=host-0', 'root=default', 'rack=new', 'k=2', 'm=1', 'small']],
  [/^(type|root|class|rule|bucket)/, ['host', 'rack', 'default', 'hdd', 'replicated_rule']],
  [/name$|^(item|source|dest|node)/, ['cephfs', 'default', 'host-0', 'osd.0', 'new', 'small', 'replicated_rule', 'osd_max_backfills', 'a']],
  [/addr/, ['10.0.0.9:6789/1', '10.0.0.0/8']],
  [/^weights$/, ['{"0":65536}']],
  [/^key$|flags?$/, ['noout', 'norebalance', 'a/b']],
  [/op$|^path$/, ['add', 'rm', 'recursive', '/']],
  [/(?:)/, [1, 1, 2, 0.5, 'new', 'true']],
]

/** @param names `pool`, `pg_num?` if it is optional, `ids*` if it is a list. */
export function commandOf(draw: Draw, prefix: string, names: readonly string[]): string {
  const args: Record<string, unknown> = { prefix, format: draw.pick(['plain', 'json']) }
  const odd = draw.pick([...names, undefined])
  for (const name of names) {
    const bare = name.replace(/[?*]$/, '')
    const usual = () => draw.pick(plausible.find(([pattern]) => pattern.test(bare))![1])
    const value = () => (name !== odd ? usual() : draw.chance(0.5) ? draw.pick(NUMBERS) : oddText(draw))
    if (name === odd || !name.endsWith('?') || draw.chance(0.5)) args[bare] = name.endsWith('*') ? draw.list(1, 3, value) : value()
  }
  return draw.chance(0.15) ? mutateJson(draw, args) : JSON.stringify(args)
}

/** Undefined for what a client's own JSON.stringify could not have written. */
function parsed(command: string): { prefix: string } | undefined {
  try {
    return JSON.parse(JSON.stringify({ ...JSON.parse(command) }))
  } catch {
    return undefined
  }
}

export const monitor: Target<{ command: string; data?: Uint8Array | undefined }> = async (harness) => {
  const simulated = await startSimulated(harness, { osds: 3, hasFiles: true })
  const { cluster, run } = simulated
  let mon = cluster.monitors.get('a')!
  const out = async (args: object): Promise<Uint8Array> => (await run(mon.command(args))).out
  const [crush, keyring] = [await out({ prefix: 'osd getcrushmap' }), fromUtf8(await out({ prefix: 'auth export' }))]
  // Many commands rightly end a daemon or a client, so only the monitor keeps running.
  for (const process of [...cluster.daemons, 'client.admin']) if (process !== 'mon.a') cluster.kill(process)
  const commands = mon.daemon.services.commands.filter(({ prefix }) => !CHANGES_MEMBERS.test(prefix))
  const reports = [
    'status',
    'health',
    'df',
    'osd dump',
    'osd tree',
    'osd df',
    'pg dump',
    'fs dump',
    'auth ls',
    'config dump',
    'osd crush dump',
  ]
  let probes = 0
  async function expectAnswers(prefixes: readonly string[]): Promise<void> {
    for (const prefix of prefixes) {
      const { rc, outs } = await run(mon.command({ prefix }))
      assert.equal(rc, 0, `${prefix}: ${outs}`)
    }
  }
  return {
    generate(draw) {
      const { prefix, args } = draw.chance(0.04) ? { prefix: 'osd setcrushmap', args: [] } : draw.pick(commands)
      const text = prefix.startsWith('auth') ? keyring : '[osd]\nosd_max_backfills = 2\n'
      const data = prefix === 'osd setcrushmap' ? mutateBytes(draw, crush) : draw.chance(0.4) ? utf8(mutateText(draw, text)) : undefined
      return { command: commandOf(draw, prefix, args), data }
    },
    async send({ command, data }) {
      const args = parsed(command)
      if (!args) return false
      // Some commands wait for OSDs.
      const answer = await run(Promise.race([mon.command(args, data), cluster.world.sleep(2000)]))
      checkText('the answer', answer?.outs ?? '')
      return answer?.rc === 0
    },
    probe: () => expectAnswers(['status', reports[probes++ % reports.length]!]),
    async audit() {
      cluster.kill('mon.a')
      cluster.start('mon.a')
      await simulated.runUntil(() => cluster.monitors.has('a'), 60_000)
      mon = cluster.monitors.get('a')!
      await expectAnswers(reports)
    },
  }
}

/** These stop a daemon, evict the bystander, or take as long as the caller asks. */
const DISRUPTIVE = /^(bench|.* evict|inject(data|mdata)err|exit|respawn)$/

export const daemons: Target<{ to: 'mon' | 'osd' | 'pg' | 'mds'; command: string }> = async (harness) => {
  const simulated = await startSimulated(harness, { hasFiles: true })
  const { admin, run } = simulated
  const shapes: Record<string, CommandDescriptions> = {
    mon: monCommandDescriptions,
    osd: osdCommandDescriptions,
    pg: pgCommandDescriptions,
    mds: mdsCommandDescriptions,
  }
  return {
    ...simulated.checks,
    generate(draw) {
      const to = draw.pick(['mon', 'osd', 'pg', 'mds'])
      const [prefix, [names]] = draw.pick(Object.entries(shapes[to]!).filter(([name]) => !DISRUPTIVE.test(name)))
      return { to, command: commandOf(draw, prefix, names.split(' ').filter(Boolean)) }
    },
    async send({ to, command }) {
      const args = parsed(command)
      if (typeof args?.prefix !== 'string') return false
      const tell = {
        mon: () => admin.tellMon('a', args),
        osd: () => admin.tellOsd(0, args),
        pg: () => admin.tellPg('1.0', args),
        mds: async () => checkText('the answer', (await tellMds(admin, 'a', args)).text),
      }[to]
      return run(accepts(tell))
    },
  }
}
