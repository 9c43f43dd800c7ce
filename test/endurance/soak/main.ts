// `npm run tool -- soak`: see HELP.
import { interruptible, readArguments } from '../options.ts'
import { runSoak, type SoakOptions } from './run.ts'
import { SUBJECTS } from './subjects.ts'

const HELP = `npm run tool -- soak server|cluster [options]

Runs 'sepiola server' or the default cluster under a checked load of S3 requests. A cluster also serves objects, an image and files. Meanwhile
daemons are killed, all PGs are scrubbed, and a schedule makes and prunes backups. At the end, everything is read back, scrubbed and verified.
Memory, descriptors and disk use must be level in the second half: the median of the last quarter may exceed that of the third by about a tenth.
Replaced S3 data is collected after 30 minutes, so a run of less than an hour prints the levels without judging them.
The command needs Linux. It exits with code 1 if a check fails.

  --minutes N   the duration of the load (default: 60)
  --seed N      the seed of the requests and kills (default: 1)
`

const { word, numbers } = readArguments(HELP, { minutes: 60, seed: 1 }, Object.keys(SUBJECTS))
const subject = word as SoakOptions['subject']
const { counts, levels } = await interruptible((signal) => runSoak({ subject, ...numbers, onProgress: console.error, signal }))
const whole = (value: number): string => Math.round(value).toLocaleString('en')

console.log('Nothing was lost.')
for (const [name, count] of Object.entries(counts)) console.log(`  ${name}: ${whole(count)}`)
console.log('\n| Part | Resource | Median of each quarter | Level |\n|---|---|---|---|')
for (const { of, resource, quarters, isLevel } of levels)
  console.log(`| ${of} | ${resource} | ${quarters.map(whole).join('; ')} | ${isLevel ? 'Yes' : 'No'} |`)
if (numbers.minutes >= 60 && !levels.every(({ isLevel }) => isLevel)) process.exitCode = 1
