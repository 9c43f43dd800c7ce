// What becomes of an unknown key in an options object. test/cluster/option-checks.test.ts tries every public function.
import { beforeEach, expect, type MockInstance, test, vi } from 'vitest'
import { checkDestructiveOptions, checkOptions } from '../../../src/base/mod.ts'

const check = (options: object, known: string) => checkOptions(options, Object.fromEntries(known.split(' ').map((key) => [key, 'any'])))
let warn: MockInstance
beforeEach(() => {
  warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  return () => warn.mockRestore()
})

test.each([
  ['timeout', 'timeoutMs'],
  ['timeoutSeconds', 'timeoutMs'],
  ['delay', 'delayMs'],
  ['pg_num', 'pgNum'],
  ['readonly', 'readOnly'],
  ['osd', 'osds'],
  ['bucket', 'buckets'],
  ['domains', 's3Domains'],
  ['maxRequests', 'requestsMax'],
  ['snap', 'snapshot'],
  ['snapName', 'snapshot'],
  ['fromSnap', 'fromSnapshot'],
])('%s is refused as a near miss of %s, unless that is given too', (typed, meant) => {
  const refusal = { code: 'EINVAL', message: `unknown option '${typed}'; did you mean '${meant}'?` }
  expect(() => check({ [typed]: 1 }, `signal ${meant}`)).toThrow(expect.objectContaining(refusal))
  expect(warn).not.toHaveBeenCalled()
  expect(check({ [typed]: 1, [meant]: 2 }, `signal ${meant}`)).toEqual({ [meant]: 2 })
  expect(() => check({ [typed]: 1 }, `signal ${meant}`)).toThrow(expect.objectContaining(refusal))
})

test.each([
  ['label', 'signal timeoutMs'],
  ['env', 'cursor end'],
  ['mode', 'code'],
  ['name', 'namespace'],
  ['seconds', 'timeoutMs'],
  ['maxRetries', 'max'],
  ['toString', 'signal'],
])('%s is dropped with one warning beside %s', (key, known) => {
  for (let n = 0; n < 3; n++) expect(Object.keys(check({ [key]: 1 }, known) as object)).toEqual([])
  const text = `ignoring the unknown option '${key}'; expected one of: ${known.replaceAll(' ', ', ')}`
  expect(warn.mock.calls).toEqual([[text, { type: 'SepiolaWarning', code: 'SEPIOLA_UNKNOWN_OPTION' }]])
  check({ [key]: 1 }, `${known} another`)
  expect(warn).toHaveBeenCalledTimes(2)
})

test.each(['dryRun', 'dry_run', 'DryRun', 'whatIf', 'noOverwrite', 'keep', 'keepSnapshots', 'retainData'])(
  '%s is refused only if it is true, the function destroys data, and it does not have that option',
  (key) => {
    expect(() => checkDestructiveOptions<object>({ [key]: true }, {})).toThrow(`unknown option '${key}'; this call deletes`)
    expect(warn).not.toHaveBeenCalled()
    expect(checkDestructiveOptions<object>({ [key]: false, keepAlive: true }, {})).toEqual({})
    expect(checkDestructiveOptions<object>({ [key]: true }, { [key]: 'boolean' })).toEqual({ [key]: true })
    expect(check({ [key]: true }, 'signal')).toEqual({})
  },
)

test("known options are not copied, and a copy keeps a class's getters and leaves the original alone", () => {
  const plain = { max: 1 }
  expect(check(plain, 'max')).toBe(plain)
  class Settings {
    readonly #max = 7
    readonly label = 'mine'
    readonly owner = 'me'
    get max(): number {
      return this.#max
    }
  }
  expect(check(Object.freeze(new Settings()), 'max')).toEqual({ max: 7 })
})

test('the warnings stop after 1,000 names, and near misses are still refused', async () => {
  // A second instance of the module leaves the warnings of other tests alone.
  const url = new URL('../../../src/base/unknown-names.ts?bounded', import.meta.url)
  const { ignoreUnknown } = (await import(url.href)) as typeof import('../../../src/base/unknown-names.ts')
  const pass = (name: string) => ignoreUnknown('option', name, ['osds'], () => false)
  for (let n = 0; n < 1100; n++) pass(`${n}-${'x'.repeat(200)}`)
  expect(warn).toHaveBeenCalledTimes(1000)
  expect(warn.mock.lastCall?.[0]).toMatch(/^ignoring the unknown option '.{64}'.*Further unknown names are ignored without a warning$/)
  expect(() => pass('osd')).toThrow("did you mean 'osds'?")
})
