// Measures how fast the dashboard draws 1,000 OSDs while a rack fails and recovers. The built dashboard runs in chromium without a GPU and
// receives one update per second in the format of the real stream. The benchmark fails below 30 frames per second.
//
//   npm run bench -- draw [--pictures FOLDER] [VIEW...]       screenshots cost frames
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { Browser } from 'playwright-core'
import { diff } from '../../../dashboard/contract/patch.ts'
import { MEASURES, type Update } from '../../../dashboard/contract/recording.ts'
import type { SessionState } from '../../../dashboard/contract/session.ts'
import { sendAsset } from '../../../dashboard/server/http/assets.ts'
import { type EventStream, eventStream } from '../../../dashboard/server/http/event-stream.ts'
import { sendJson } from '../../../dashboard/server/http/route.ts'
import { version } from '../../../src/base/mod.ts'
import { launchBrowser, visit } from '../../support/dashboard.ts'
import { FSID } from '../scale/cluster.ts'
import { lostRack } from './lost-rack.ts'

const OSDS = 1000
const FRAMES_MIN = 30
const STEP_MS = 1000
const PICTURED_STEP = 5

const { values, positionals } = parseArgs({ options: { pictures: { type: 'string' } }, allowPositionals: true })
const pictures = await lostRack(OSDS)
const [first, ...updates] = pictures.map((picture, step): Update => {
  const measured = (usedBytes: number) => MEASURES.map((measure) => (measure === 'usedBytes' ? usedBytes : 100 + step))
  const ofOsds = Object.fromEntries(picture.osds.map(({ id, usedBytes }) => [`osd.${id}`, measured(usedBytes)]))
  const sample = { atMs: picture.atMs, of: { cluster: measured(picture.totals.usedBytes), ...ofOsds } }
  return { picture: diff(pictures[step - 1], picture), lines: [], events: [], sample }
})

const session: SessionState = {
  hasCluster: true,
  cluster: { fsid: FSID, dir: '', isInline: false, isServer: false, hasFaults: true, s3AdminKey: '', s3Admin: 'admin', version },
}
let stream: EventStream | undefined
const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost')
  const over = new AbortController()
  response.once('close', () => over.abort())
  const call = { request, response, client: { address: '127.0.0.1', secure: false }, query: searchParams, signal: over.signal }
  if (pathname === '/api/session') sendJson(response, 200, session)
  else if (pathname === '/api/live/series') sendJson(response, 200, [])
  else if (pathname === '/api/live/stream') {
    stream = eventStream(call)
    stream.send('message', first)
  } else sendAsset(call, pathname.slice(1)).catch((error: Error) => sendJson(response, 404, { error: error.message }))
})
await once(server.listen(0, '127.0.0.1'), 'listening')

/** @returns when each frame began, in milliseconds. */
async function framesOf(browser: Browser, view: string): Promise<number[]> {
  const { page, problems } = await visit(browser, { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/#/${view}` })
  await page.locator('.pgs-grid, .map-osd').first().waitFor()
  await sleep(STEP_MS)
  await page.evaluate('window.begun = []; (function note() { begun.push(performance.now()); requestAnimationFrame(note) })()')
  for (const [step, update] of updates.entries()) {
    stream?.send('message', update)
    await sleep(STEP_MS)
    if (values.pictures && step === PICTURED_STEP)
      await page.screenshot({ path: join(values.pictures, `${view.replace(/\W/g, '-')}.png`), fullPage: true })
  }
  const begun = await page.evaluate<number[]>('begun')
  await page.close()
  if (problems.length > 0) throw new Error(problems.join('\n'))
  return begun
}

console.log(`${OSDS} OSDs, ${pictures[0]?.pgs.length} PGs, ${updates.length} updates`)
const browser = await launchBrowser()
try {
  for (const view of positionals.length > 0 ? positionals : ['overview', 'map', 'pgs']) {
    const begun = await framesOf(browser, view)
    const end = begun.at(-1)!
    const rate = (1000 * (begun.length - 1)) / (end - begun[0]!)
    const longest = Math.max(...begun.slice(1).map((ms, i) => ms - begun[i]!))
    const worst = Math.min(
      ...begun.filter((from) => from + 1000 <= end).map((from) => begun.filter((ms) => ms > from && ms <= from + 1000).length),
    )
    console.log(
      `${view.padEnd(9)} ${rate.toFixed(1)} frames a second, ${worst} in the worst second, longest frame ${longest.toFixed(0)} ms`,
    )
    if (rate < FRAMES_MIN) process.exitCode = 1
  }
} finally {
  await browser.close()
  server.close().closeAllConnections()
}
