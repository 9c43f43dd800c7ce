// Measures the erasure code on one thread: encoding, and decoding with the maximum number of lost chunks.
import { ErasureCode } from '../../../src/osd/ec/codec/reed-solomon.ts'
import type { Figure, Work } from './work.ts'

const CHUNK_BYTES = 128 << 10
const WARM_UP = 20
const codes = [
  [2, 1],
  [4, 2],
  [8, 3],
] as const

export const ecWork: Work = {
  rows: codes.flatMap(([k, m]) => [`ec-${k}-${m}-encode`, `ec-${k}-${m}-decode`]),
  async run(_, { seconds }) {
    const figures: Record<string, Figure> = {}
    for (const [k, m] of codes) {
      const code = new ErasureCode(k, m)
      const data = Array.from({ length: k }, (_, i) => Uint8Array.from({ length: CHUNK_BYTES }, (_, x) => (x * 31 + i * 17) & 0xff))
      const coding = code.encode(data)
      const left = new Map([...data, ...coding].map((chunk, i) => [i, chunk] as const).slice(m))
      const rate = (run: () => void): Figure => {
        for (let i = 0; i < WARM_UP; i++) run()
        const begin = performance.now()
        let turns = 0
        for (const until = begin + (seconds * 1000) / 6; performance.now() < until; turns++) run()
        return { value: (turns * k * CHUNK_BYTES) / ((performance.now() - begin) / 1000) / 1e9 }
      }
      figures[`ec-${k}-${m}-encode`] = rate(() => code.encode(data))
      figures[`ec-${k}-${m}-decode`] = rate(() =>
        code.decode(
          left,
          Array.from({ length: m }, (_, i) => i),
        ),
      )
    }
    return figures
  },
}
