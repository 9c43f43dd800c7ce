// `ask` and `execute`: the output, the errors and the types of monitor commands.
import { expect, expectTypeOf, test, vi } from 'vitest'
import { adminCommand, ask, execute, type Monitors } from '../../../src/base/commands/ask.ts'
import { pgTablesOf } from '../../../src/base/commands/replies.ts'
import { negativeErrno, SepiolaError, utf8 } from '../../../src/base/mod.ts'
import { RadosError } from '../../../src/librados/mod.ts'

const replying = (rc: number, outs: string, out = '') => ({
  monCommand: vi.fn<Monitors['monCommand']>(async () => ({ rc, outs, out: utf8(out) })),
})
const OSD_LS = { prefix: 'osd ls' } as const

test('ask requests JSON and parses it, and execute sends the command as it is', async () => {
  const monitors = replying(0, '', '[0,1]')
  const { signal } = new AbortController()
  const input = utf8('input')
  expect(await ask(monitors, OSD_LS, { signal, timeoutMs: 5, tolerate: 'all' })).toEqual([0, 1])
  expect(await execute(monitors, OSD_LS, { input })).toEqual(utf8('[0,1]'))
  expect(await ask(adminCommand(monitors, { signal }), OSD_LS, { input })).toEqual([0, 1])
  expect(monitors.monCommand.mock.calls).toEqual([
    [{ ...OSD_LS, format: 'json' }, undefined, { signal, timeoutMs: 5 }],
    [OSD_LS, input, {}],
    [{ ...OSD_LS, format: 'json' }, input, { signal }],
  ])
})

test.each([
  ['denied', {}, RadosError, 'denied'],
  ['', {}, RadosError, "the monitor command 'osd ls' failed with error code -13"],
  ['denied', { tolerate: ['ENOENT'] }, RadosError, 'denied'],
  ['denied', { explain: (): string => 'cannot list the OSDs' }, RadosError, 'cannot list the OSDs'],
  ['denied', { explain: (): Error => new SepiolaError('EACCES', 'no rights') }, SepiolaError, 'no rights'],
] as const)('a refusal with the message %j and the options %o throws', async (outs, options, type, message) => {
  const error = await ask(replying(negativeErrno('EACCES'), outs), OSD_LS, options).catch((thrown: unknown) => thrown)
  expect(error).toMatchObject({ constructor: type, code: 'EACCES', message })
})

test.each([[['ENOENT']], ['all']] as const)('tolerating %j covers a refusal, but not a failed connection', async (tolerate) => {
  expect(await ask(replying(negativeErrno('ENOENT'), 'missing'), OSD_LS, { tolerate })).toBeUndefined()
  const lost = new SepiolaError('ENOENT', 'no keyring')
  await expect(ask({ monCommand: () => Promise.reject(lost) }, OSD_LS, { tolerate })).rejects.toBe(lost)
})

test('empty output is an error, and not an absent value', async () => {
  await expect(ask(replying(0, ''), OSD_LS, { tolerate: 'all' })).rejects.toThrow(SyntaxError)
})

test.each(['{"pg_map":{"pool_stats":[]}}', '{"pool_stats":[]}'])('pgTablesOf finds the tables in %s', async (out) => {
  expect(pgTablesOf(await ask(replying(0, '', out), { prefix: 'pg dump', dumpcontents: ['pools'] })).pool_stats).toEqual([])
})

test('the type of the result follows from the command and the options', async () => {
  const monitors = replying(0, '', '{}')
  expectTypeOf(await ask(monitors, OSD_LS, { timeoutMs: 1 })).toEqualTypeOf<readonly number[]>()
  expectTypeOf(await ask(monitors, OSD_LS, { tolerate: 'all' })).toEqualTypeOf<readonly number[] | undefined>()
  expectTypeOf(await ask(monitors, { prefix: 'osd metadata', id: 0 })).toHaveProperty('id')
  expectTypeOf(await ask(monitors, { prefix: 'osd metadata' })).toHaveProperty('length')
  expectTypeOf(pgTablesOf(await ask(monitors, { prefix: 'pg dump', dumpcontents: ['pools'] }))).not.toHaveProperty('pg_stats')
  // @ts-expect-error The command has no JSON output.
  await ask(monitors, { prefix: 'osd down' })
  // @ts-expect-error An AdminCommand has its own errors.
  await ask(adminCommand(monitors), OSD_LS, { tolerate: 'all' })
})
