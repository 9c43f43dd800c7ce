// `npm run bench -- slow-clients [KIND... [CLIENTS]]`: the peak resident size of a gateway that serves 1,000 slow clients, and how long a fast client
// takes meanwhile. Exits 1 if the peak reaches 512 MiB or the fast client fails. Needs /proc.
// With `get` or `put` and a budget of 40 MiB, the peak is about 310 MiB (Node 24, two cores, one run).
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { UpCluster } from '../support/program.ts'
import { sleep } from './cpu.ts'

const PEAK_MAX_MIB = 512
const SECONDS = 20
const AFTERWARDS_SECONDS = 10
/** Each slow client reads or sends this much ten times a second. */
const STEP_BYTES = 8192
const SENT_BYTES = 512
const OBJECT = Buffer.alloc(32 << 20, `${'a,b,c'.repeat(200)}\n`)
const QUERY =
  '<SelectObjectContentRequest><Expression>select * from s3object</Expression><ExpressionType>SQL</ExpressionType>' +
  '<InputSerialization><CSV/></InputSerialization><OutputSerialization><CSV/></OutputSerialization></SelectObjectContentRequest>'

const head = (line: string, length = 0): string => `${line} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${length}\r\n\r\n`
/** The bytes that a client sends first. With `burst`, it sends that many bytes of its body immediately and the rest slowly. */
const kinds: Record<string, (n: number) => { request: string; burst?: number }> = {
  get: () => ({ request: head('GET /films/plain') }),
  encrypted: () => ({ request: head('GET /films/encrypted') }),
  select: () => ({ request: head('POST /films/plain?select&select-type=2', QUERY.length) + QUERY }),
  put: (n) => ({ request: head(`PUT /films/upload-${n}`, 1 << 30), burst: 1 << 20 }),
  document: () => ({ request: head('POST /films?delete', 4 << 20), burst: 2 << 20 }),
}

const words = process.argv.slice(2)
const count = Number(words.find((word) => /^\d+$/.test(word)) ?? 1000)
const chosen = words.filter((word) => !/^\d+$/.test(word))
const requests = (chosen.length > 0 ? chosen : ['get']).map((name) => {
  const kind = kinds[name]
  if (!kind) throw new Error(`unknown kind '${name}': choose from ${Object.keys(kinds).join(', ')}`)
  return kind
})

const cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--size', '1', '--mds', '0', '--s3-anonymous', 'films'])
try {
  const { endpoint } = cluster.s3
  async function timed(name: string, init?: RequestInit): Promise<number> {
    const begun = performance.now()
    const response = await fetch(`${endpoint}/films/${name}`, { ...init, signal: AbortSignal.timeout(60_000) })
    const { byteLength } = await response.arrayBuffer()
    if (!response.ok || (!init && byteLength !== OBJECT.byteLength)) throw new Error(`the fast client got status ${response.status}`)
    return Math.round(performance.now() - begun)
  }
  await timed('plain', { method: 'PUT', body: OBJECT })
  await timed('encrypted', { method: 'PUT', body: OBJECT, headers: { 'x-amz-server-side-encryption': 'AES256' } })
  const fast = async (): Promise<string> => `GET ${await timed('plain')} ms, PUT ${await timed('fast', { method: 'PUT', body: OBJECT })} ms`
  console.log(`32 MiB alone:               ${await fast()}`)

  const clients = Array.from({ length: count }, (_, n) => {
    const { request, burst } = (requests[n % requests.length] as (typeof requests)[0])(n)
    const socket = connect(Number(new URL(endpoint).port), '127.0.0.1')
    socket.on('error', () => {}).on('readable', () => {})
    socket.write(request)
    if (burst) socket.write(OBJECT.subarray(0, burst))
    return { socket, isSending: burst !== undefined, status: '' }
  })
  const pace = setInterval(() => {
    for (const client of clients) {
      const { socket, isSending } = client
      const bytes = (socket.read(Math.min(STEP_BYTES, socket.readableLength || STEP_BYTES)) ?? undefined) as Buffer | undefined
      client.status ||= bytes?.toString('latin1', 9, 12) ?? ''
      if (isSending && socket.writable && socket.writableLength === 0) socket.write(OBJECT.subarray(0, SENT_BYTES))
    }
  }, 100)
  try {
    await sleep(SECONDS * 1000)
    console.log(`32 MiB beside slow clients: ${await fast()}`)
  } finally {
    clearInterval(pace)
    const { pid } = (await cluster.daemons()).find(({ id }) => id === 'rgw.a') ?? {}
    const peakMib = (): number => Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) >> 10
    const states = Object.groupBy(clients, ({ socket, status }) => (socket.destroyed ? 'closed' : `status ${status || 'pending'}`))
    const counts = Object.entries(states).map(([state, some]) => `${some?.length} ${state}`)
    console.log(`${count} slow clients (${counts.join(', ')}): the gateway's peak resident size is ${peakMib()} MiB`)
    for (const { socket } of clients) socket.destroy()
    await sleep(AFTERWARDS_SECONDS * 1000)
    console.log(`after all have disconnected: ${peakMib()} MiB`)
    if (peakMib() >= PEAK_MAX_MIB) process.exitCode = 1
  }
} finally {
  await cluster.stop()
}
