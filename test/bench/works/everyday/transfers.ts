// Whole objects of 1 and 8 MiB, on a new server and through HTTPS.
import { largeSet } from '../s3.ts'
import { LARGE_KEYS } from '../work.ts'
import { everyday, LARGE_BYTES, newKeys, rateOf, storedKeys } from './load.ts'

const READ_KEYS = 16

/** The same load as in the row for a warm server. */
export const freshPutWorks = (['1m', '8m'] as const).map((size) =>
  everyday<string>(
    [`fresh-${size}-put`],
    async (server, { largeKeys }) => ({ [`fresh-${size}-put`]: () => rateOf(server, 'put', largeSet(size, largeKeys), 0, 16) }),
    { isHeavy: true },
  ),
)

const httpsPut = everyday(['https-put-1', 'https-put-16'], async (server, { largeKeys = LARGE_KEYS }) => ({
  'https-put-1': () => rateOf(server, 'put', newKeys(Math.ceil(largeKeys / 4), LARGE_BYTES), 0, 1),
  'https-put-16': () => rateOf(server, 'put', newKeys(Math.ceil(largeKeys / 2), LARGE_BYTES), 0, 16),
}))

const httpsGet = everyday(['https-get-1', 'https-get-16'], async (server, { seconds }) => {
  const set = await storedKeys(server, READ_KEYS, LARGE_BYTES)
  return { 'https-get-1': () => rateOf(server, 'get', set, seconds, 1), 'https-get-16': () => rateOf(server, 'get', set, seconds, 16) }
})

export const httpsWorks = [httpsPut, httpsGet]
