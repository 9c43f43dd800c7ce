// The rule that Sepiola's own code sends monitor commands through `ask` and `execute` (src/base/commands/ask.ts).
import { expect, test } from 'vitest'
import { files, lines, read } from './sources/reader.ts'
import { nodesIn, parse } from './sources/syntax.ts'

/** The files and folders that may handle a reply themselves, by the reason. */
const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  'It is the mechanism, or turns a message into a reply.': [
    'src/base/commands/ask.ts',
    'src/msg/monclient/',
    'cluster/machines/monitor-key.ts',
    'src/librados/native/tell-mon.ts',
  ],
  'It produces replies, or relays them to a user or a client.': [
    'src/mon/ceph/',
    'src/mon/core/',
    'src/mon/grpc/',
    'src/mon/requests/',
    'src/librados/ceph/commands.ts',
    'src/cli/ceph/mon-command.ts',
    'src/cli/ceph/upgrade.ts',
    'dashboard/lab/machine/wire/summaries.ts',
  ],
  'A refusal is an observation: it is a violation in a simulated run, or shows that a key may not read maps.': [
    'cluster/simulation/sim-cluster.ts',
    'src/librados/ceph/monitors.ts',
  ],
  'The reply comes from an OSD or a metadata server.': [
    'src/cephfs/client/tell.ts',
    'src/mds/ceph/commands.ts',
    'src/migrate/clusters/totals.ts',
  ],
}

/** The fields of ESTree nodes that the rule reads. */
interface Node extends Partial<Record<'callee' | 'object' | 'property' | 'key', Node>> {
  type: string
  start: number
  name?: string
  value?: { value?: unknown }
  properties?: Node[]
  arguments?: Node[]
}

const nameOf = (node: Node | undefined): string | undefined => node?.name ?? node?.property?.name
const sendsCommand = ({ callee }: Node): boolean => /^(?:execute|command|monCommand)$/.test(nameOf(callee) ?? '')

function isByHand({ type, property, properties = [], callee, arguments: [first] = [] }: Node): boolean {
  const field = (name: string): Node | undefined => properties.find(({ key }) => key?.name === name)
  if (type === 'MemberExpression') return property?.name === 'rc'
  // A refusal, which has a `prefix`, may show its `rc` in a message.
  if (type === 'ObjectPattern') return Boolean(field('rc')) && !field('prefix')
  if (type === 'ObjectExpression') return Boolean(field('prefix')) && field('format')?.value?.value === 'json'
  return callee?.object?.name === 'JSON' && nameOf(callee) === 'parse' && nodesIn<Node>(first).some(sendsCommand)
}

function placesIn(file: string, source: string): string[] {
  if (!/\brc\b|'json'|JSON\.parse/.test(source)) return []
  return nodesIn<Node>(parse(file, source))
    .filter(isByHand)
    .map(({ start }) => `${file}:${source.slice(0, start).split('\n').length}`)
}

test.each([
  'const { rc, outs } = await rados.monCommand(args)',
  'if (reply?.rc) throw new Error(reply.outs)',
  'sent.then(({ rc: code }) => code)',
  "const { out } = await rados.monCommand({ prefix: 'status', format: 'json' })",
  "JSON.parse(fromUtf8(await execute(rados, { prefix: 'config-key ls' })))",
  'JSON.parse(text(await session.command(args)))',
])('the rule finds %s', (sample) => {
  expect(placesIn('sample.ts', sample)).toEqual(['sample.ts:1'])
})

test('no code checks or parses the reply to a monitor command by hand', () => {
  const places = files.flatMap((file) => placesIn(file, read(file)))
  const allowed = Object.values(ALLOWED).flat()
  const forbidden = places.filter((place) => !allowed.some((path) => place.startsWith(path)))
  expect(lines(forbidden), 'use ask or execute from src/base/commands/ask.ts').toBe('')
  const unused = allowed.filter((path) => !places.some((place) => place.startsWith(path)))
  expect(lines(unused), 'remove these from ALLOWED').toBe('')
})

test("a handler's output is tied to every type of reply", () => {
  const table = /^export interface Replies \{$(.*?)^\}$/ms.exec(read('src/base/commands/replies.ts'))?.[1] ?? ''
  const prefixes = [...table.matchAll(/^ {2}'?(\w[\w -]*)'?:/gm)].map(([, prefix]) => prefix as string)
  expect(prefixes).toEqual(expect.arrayContaining(['status', 'osd dump']))
  const handlers = files.filter((file) => /^src\/(?:mon|mgr|ceph)\//.test(file)).map(read)
  const isTied = (prefix: string): boolean =>
    handlers.some((source) => source.includes(`satisfies Replies['${prefix}']`) || source.includes(`& Replies['${prefix}']`))
  expect(lines(prefixes.filter((prefix) => !isTied(prefix))), "write `satisfies Replies['PREFIX']` after the handler's output").toBe('')
})
