// The limits that the console's users have in common: a user who has reached a limit leaves room for the others.
import { request } from 'node:http'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { TOKEN_HEADER } from '../../../dashboard/contract/session.ts'
import { WRONG_MAX } from '../../../dashboard/server/http/attempts.ts'
import type { Call } from '../../../dashboard/server/http/route.ts'
import { SESSIONS_PER_USER_MAX, Sessions } from '../../../dashboard/server/http/sessions.ts'
import { Shares } from '../../../dashboard/server/http/shares.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'

test('each party gets half of what the others have left', () => {
  const shares = new Shares(16)
  const takeAll = (party: string): number => (shares.take(party, 1) ? 1 + takeAll(party) : 0)
  expect([...'abcdefg'].map(takeAll)).toEqual([16, 8, 4, 2, 1, 1, 0])
  shares.giveBack('a', 16)
  expect(takeAll('g')).toBe(8)
})

test('when all sessions are taken, a user with one session keeps it', async () => {
  const sessions = new Sessions('fsid')
  function open(party: string): Call {
    const headers: Record<string, string> = {}
    const response = { setHeader: (_name: string, value: string) => (headers['cookie'] = value) }
    const call = { request: { headers }, response, query: new URLSearchParams(), signal: new AbortController().signal } as unknown as Call
    headers[TOKEN_HEADER] = sessions.open(call, {
      sender: { user: party },
      s3User: { party, name: party, key: { accessKeyId: party, secretAccessKey: '' } },
    })
    return call
  }
  const [modest, greedy] = [open('modest'), open('0')]
  for (let n = 0; n < 20 * SESSIONS_PER_USER_MAX; n++) open(String(n % 20))
  expect([Boolean(await sessions.admit(modest)), Boolean(await sessions.admit(greedy))]).toEqual([true, false])
})

describe('a user who takes all that it can get', () => {
  const secretKey = 'the-same-secret'
  let cluster: Cluster
  /** The greedy user, with its own key and with a further key. */
  let greedy: ApiCaller[]
  let others: [api: ApiCaller, bucket: string][]
  const signIn = (accessKey: string, secret = secretKey) => apiCaller({ url: cluster.dashboard.url, accessKey, secretKey: secret })
  const onNote = { method: 'POST', body: JSON.stringify({ names: ['note'] }) }

  beforeAll(async () => {
    const users = ['greedy', 'modest'].map((uid) => ({ uid, accessKey: uid, secretKey }))
    cluster = await Cluster.start({ osds: 1, users, dashboard: true })
    const own = await signIn('greedy')
    others = [
      [await signIn('modest'), 'of-modest'],
      [await apiCaller(cluster.dashboard), 'of-root'],
    ]
    for (const [api, bucket] of [[own, 'of-greedy'] as const, ...others]) {
      await api(`browse/buckets/bucket?bucket=${bucket}`, { method: 'PUT' })
      await api(`browse/buckets/content?bucket=${bucket}&key=note`, { method: 'PUT', body: 'a' })
    }
    const further = (await (await own('s3/keys', { method: 'POST' })).json()) as { accessKey: string; secretKey: string }
    greedy = [own, await signIn(further.accessKey, further.secretKey)]
  })
  afterAll(() => cluster?.stop())

  /** Announces an upload and sends none of it. Resolves only if the upload is refused. */
  const stalledUpload = ({ session }: ApiCaller, bucket: string) =>
    new Promise<Response>((resolve) => {
      const url = `${cluster.dashboard.url}api/browse/buckets/content?bucket=${bucket}&key=large`
      const sent = request(url, { method: 'PUT', headers: { ...session, 'content-length': 8 << 20 }, agent: false })
      sent.on('error', () => {}).flushHeaders()
      sent.on('response', ({ statusCode }) => resolve(new Response(null, { status: statusCode })))
      onTestFinished(() => void sent.destroy())
    })
  const archive = (api: ApiCaller, bucket: string) => api(`browse/buckets/archive?bucket=${bucket}`, onNote)
  const copy = (api: ApiCaller, bucket: string) =>
    api(`browse/buckets/batch?bucket=${bucket}&action=copy&toBucket=${bucket}&toName=copy`, onNote)
  const upload = (api: ApiCaller, bucket: string) =>
    api(`browse/buckets/content?bucket=${bucket}&key=new`, { method: 'PUT', body: new Uint8Array(8 << 20) })

  test.for([
    { limit: 'archives', hold: archive, use: archive, refusal: 413, isPaused: false },
    { limit: 'uploads', hold: stalledUpload, use: upload, refusal: 503, isPaused: false },
    { limit: 'copies', hold: copy, use: copy, refusal: 503, isPaused: true },
  ])('leaves room for $limit', async ({ hold, use, refusal, isPaused }) => {
    if (isPaused) await cluster.pause('rgw.a')
    const held = Array.from({ length: 80 }, (_, n) => hold(greedy[n % 2] as ApiCaller, 'of-greedy'))
    await Promise.any(held.map(async (sent) => expect((await sent).status).toBe(refusal)))
    // The gateway resumes only after the others have their places.
    const statuses = await Promise.all(others.map(async (other) => (await use(...other)).status))
    if (isPaused) await cluster.resume('rgw.a')
    expect(statuses).toEqual([200, 200])
  })

  test('cannot block the sign-in of others at the same address', async () => {
    for (let n = 0; n < WRONG_MAX; n++) await expect(signIn('greedy', 'a guess')).rejects.toThrow('wrong access key')
    await expect(signIn(' greedy ')).rejects.toThrow('too many failed')
    await signIn('modest')
    await apiCaller(cluster.dashboard)
  })
})
