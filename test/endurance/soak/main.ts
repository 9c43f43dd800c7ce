// `npm run tool -- soak`: see HELP.
import { interruptible, readArguments } from '../options.ts'
import { runSoak, type SoakOptions } from './run.ts'
import { SUBJECTS } from './subjects.ts'
import { runWeek } from './week.ts'

const HELP = `npm run tool -- soak server|cluster|week [options]

Runs 'sepiola server' or the default cluster under a checked load of S3 requests. A cluster also serves objects, an image and files. Meanwhile
daemons are killed, all PGs are scrubbed, and a schedule makes and prunes backups. At the end, everything is read back, scrubbed and verified.
Memory, descriptors and disk use must be level in the second half: the median of the last quarter may exceed that of the third by about a tenth.
A cluster collects replaced S3 data after 30 minutes, so a run of less than an hour prints the levels without judging them. Both need Linux.

'week' runs a cluster in this process, and moves its clock through seven days of steady load, scrubs, lifecycle rules, garbage collection
and rotations of keys. After full collections, the heap and the external memory may each grow by 1 MiB between the last two quarters.

The command exits with code 1 if a check fails.

  --minutes N   the duration of the load (default: 60)
  --seed N      the seed of the requests and kills (default: 1)
  --days N      the days of 'week' (default: 7). A shorter run is not judged
`

const { word, numbers } = readArguments(HELP, { minutes: 60, seed: 1, days: 7 }, [...Object.keys(SUBJECTS), 'week'])
const { counts, levels } = await interruptible((signal) => {
  const options = { ...numbers, onProgress: console.error, signal }
  return word === 'week' ? runWeek(options) : runSoak({ subject: word as SoakOptions['subject'], ...options })
})
const isJudged = word === 'week' ? numbers.days >= 7 : numbers.minutes >= 60
const shown = (value: number): string => value.toLocaleString('en', { maximumFractionDigits: word === 'week' ? 1 : 0 })

console.log('Nothing was lost.')
for (const [name, count] of Object.entries(counts)) console.log(`  ${name}: ${shown(count)}`)
console.log('\n| Part | Resource | Median of each quarter | Level |\n|---|---|---|---|')
for (const { of, resource, quarters, isLevel } of levels)
  console.log(`| ${of} | ${resource} | ${quarters.map(shown).join('; ')} | ${isLevel ? 'Yes' : 'No'} |`)
if (isJudged && !levels.every(({ isLevel }) => isLevel)) process.exitCode = 1
