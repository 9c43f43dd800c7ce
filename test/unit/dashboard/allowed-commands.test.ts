// Every command that the dashboard may run: whether it asks first, and whether it runs without fault injection.
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { commandRules, ruleOf } from '../../../dashboard/contract/allowed-commands.ts'
import { routes } from '../../../dashboard/server/commands/mod.ts'
import type { ClusterHost } from '../../../dashboard/server/host.ts'
import type { Call, HttpError } from '../../../dashboard/server/http/route.ts'

const expand = (line: string): string[] =>
  line.split(' ').reduce((heads, choices) => heads.flatMap((head) => choices.split('|').map((word) => `${head} ${word}`.trim())), [''])

/** A new command fails the first test until it is classified in this table. */
const judged = [
  { asks: true, isFault: true, lines: 'cluster kill|pause|partition|inject, tell * injectdataerr' },
  { asks: false, isFault: true, lines: 'rados bench 10|30, config set osd osd_recovery_sleep_ms' },
  {
    asks: true,
    isFault: false,
    lines: `cluster add-mon, osd out|down|reweight|set, osd pool rm|rename|set|set-quota|application, rados rm|rollback, auth caps|rm,
      user suspend|rm, key|bucket rm`,
  },
  {
    asks: false,
    isFault: false,
    lines: `cluster ls|start|resume|heal|add-osd|add-mds|add-rgw, cluster inject * clear, osd in|unset, osd|pg scrub|deep-scrub|repair,
      osd pool ls|create|mksnap|rmsnap, osd pool application enable|get, osd erasure-code-profile ls|get|set, osd crush rule ls, pg * query,
      rados list-inconsistent-obj|mksnap|rmsnap, config dump, config rm osd osd_recovery_sleep_ms, df, damage|disk ls, backup status|history,
      backup schedule run,
      auth ls|get|get-or-create, user ls|info|stats|create|modify|enable, key create, quota set|enable|disable, bucket stats,
      replication status|failures|retry, replication target list, fs mkdir|mv|ln|snap, fs rm /, fs rm -r /,
      rbd ls|info|du|create|resize|rename|rm|clone|flatten|children|snap, rbd pool init, rbd namespace ls`,
  },
].flatMap(({ lines, ...verdict }) => lines.split(',').flatMap((one) => expand(one.trim()).map((line) => ({ line, ...verdict }))))

/** Calls the route with a command line that runs nothing. */
async function statusOf(line: string, faults: boolean | undefined): Promise<number> {
  const commands = { hasGlobalOptions: () => false, runCommand: async () => ({ code: 0 }) }
  const host = { settings: { faults }, layout: () => ({ rgws: [] }), commands, onStop() {}, changed() {} } as unknown as ClusterHost
  const call = { request: Readable.from([Buffer.from(JSON.stringify({ words: line.split(' ') }))]) } as Call
  return Promise.resolve(routes(host)['POST run']!(call)).then(
    () => 200,
    (error: HttpError) => error.status,
  )
}

test('every allowed command has been judged', () => {
  expect(Object.keys(commandRules).flatMap(expand).sort()).toEqual(judged.map(({ line }) => line).sort())
})

test.for(judged)('$line asks first: $asks, and needs fault injection: $isFault', async ({ line, asks, isFault }) => {
  expect(ruleOf(line.split(' '))?.risk !== undefined).toBe(asks)
  expect(await Promise.all([true, undefined, false].map((faults) => statusOf(line, faults)))).toEqual([200, 200, isFault ? 403 : 200])
})

test("an option's value does not turn an injection into the clearing of a fault", async () => {
  expect(await statusOf('cluster inject --key clear rgw.a s3 GetObject', false)).toBe(403)
})
