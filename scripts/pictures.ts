// `npm run tool -- pictures [NAME...]`: takes the screenshots in docs/pictures, or only those with the given names.
//   --all DIR   captures every view of a cluster instead, in both themes and at three widths
//
// Install the font Inter first, and a Chinese font for the language selector.
import { parseArgs } from 'node:util'
import { launchBrowser } from '../test/support/dashboard.ts'
import { takePictures } from './pictures/camera.ts'
import { captureEveryView, clusterScene } from './pictures/cluster.ts'
import { serverScene } from './pictures/server.ts'

const { values, positionals } = parseArgs({ options: { all: { type: 'string' } }, allowPositionals: true })
const known = [serverScene, clusterScene].flatMap(({ pictures }) => Object.keys(pictures))
const unknown = positionals.find((name) => !known.includes(name))
if (unknown !== undefined) {
  console.error(`no picture is named '${unknown}'; choose from ${known.join(', ')}`)
  process.exit(2)
}

const names = positionals.length > 0 ? positionals : known
await using browser = await launchBrowser()
const problems = values.all
  ? await captureEveryView(browser, values.all)
  : [...(await takePictures(browser, serverScene, names)), ...(await takePictures(browser, clusterScene, names))]
for (const problem of problems) console.error(problem)
if (problems.length > 0) process.exitCode = 1
