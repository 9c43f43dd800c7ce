// `npm run tool -- capacity`: see HELP.
import { interruptible, readArguments } from '../options.ts'
import { runCapacity } from './run.ts'
import { type Cost, LIMIT_MIB } from './server.ts'

const HELP = `npm run tool -- capacity [options]

Starts 'sepiola server --memory ${LIMIT_MIB}M', and gives it many buckets, many objects of 1,000 bytes, one large PUT and one multipart upload. Each kind is
measured at a tenth of its size and at its full size. The server is killed and started twice, and everything is listed, read back and compared.
The command prints the cost of each step. It exits with code 1 if a request fails, a result is wrong, or the memory without mapped files exceeds
the limit. It needs Linux, and with the default sizes about two hours and 60 GiB in the temporary folder.

  --objects N   the number of objects (default: 1000000)
  --buckets N   the number of buckets (default: 10000)
  --put N       the size of the single PUT in MiB (default: 5120)
  --parts N     the number of parts, each of 5 MiB (default: 10000)
`

const { numbers } = readArguments(HELP, { objects: 1_000_000, buckets: 10_000, put: 5120, parts: 10_000 })
const whole = (value: number): string => Math.round(value).toLocaleString('en')
let highestMiB = 0
function print({ step, item, items, seconds, cpuSeconds, diskBytes, peakMiB, peakAnonymousMiB }: Cost): void {
  highestMiB = Math.max(highestMiB, peakAnonymousMiB)
  const perItem = [seconds, cpuSeconds].map((total) => whole((total * 1e6) / items))
  console.log(`| ${[step, item, ...perItem, ...[diskBytes / 2 ** 20, peakMiB, peakAnonymousMiB].map(whole)].join(' | ')} |`)
}

console.log(
  '| Step | Item | Time per item (µs) | CPU per item (µs) | Disk afterwards (MiB) | Peak memory (MiB) | Without mapped files (MiB) |',
)
console.log('|---|---|---|---|---|---|---|')
await interruptible((signal) => runCapacity({ ...numbers, putMiB: numbers.put }, print, signal))
console.log('\nEverything was listed and read back correctly.')
console.log(`Without mapped files, the memory peaked at ${whole(highestMiB)} MiB under a limit of ${LIMIT_MIB} MiB.`)
if (highestMiB > LIMIT_MIB) process.exitCode = 1
