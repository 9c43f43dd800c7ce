// The health webhook. The leader turns each health change into an event, and commits it to a bounded queue, so that the next leader continues
// where it stopped. Events are delivered in order and at least once (src/mon/webhook-sender.ts). No command returns the URL's path or the token.
//   webhook/state  pb.HealthWebhookState      webhook/event_N  the JSON body of the event with id N
import { pb } from '../../../../proto/mod.ts'
import type { Replies, WebhookStatus } from '../../../base/commands/replies.ts'
import { fromUtf8, SepiolaError, utf8 } from '../../../base/mod.ts'
import { answer, committed, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import type { Health, HealthService } from './service.ts'

export interface Delivery {
  readonly id: number
  readonly url: string
  readonly token: string
  readonly body: string
}

const PREFIX = 'webhook'
const VERSION = 1
const QUEUE_MAX = 100
const SECRET_CHARS_MAX = 2048
const DETAIL_LINES_MAX = 5
const LINE_CHARS_MAX = 500
/** A change that is undone within this time, such as the peering after a new map, causes no event. */
const SETTLE_MS = 5000
const RETRY_FIRST_MS = 1000
const RETRY_MAX_MS = 300_000

type State = Pick<pb.HealthWebhookState, 'url' | 'token' | 'reported' | 'firstId' | 'nextId' | 'dropped'>
type Severities = State['reported']

const activeChecks = ({ checks }: Health): Health['checks'] => checks.filter(({ muted }) => !muted)
const statusOf = (checks: Severities): string =>
  ['HEALTH_ERR', 'HEALTH_WARN'].find((one) => Object.values(checks).includes(one)) ?? 'HEALTH_OK'
const invalid = (why: string): SepiolaError => new SepiolaError('EINVAL', why)

export class WebhookService implements MonService {
  readonly name = PREFIX
  readonly commands: readonly Command[] = [
    {
      prefix: 'health webhook set',
      description: 'post every health change to this URL as JSON; -i FILE adds a bearer token',
      args: ['url'],
      permission: 'rw',
      run: (request) => this.#set(request),
    },
    {
      prefix: 'health webhook show',
      description: "show the health webhook's host and its queue",
      args: [],
      permission: 'r',
      leader: true,
      run: (request) => this.#show(request),
    },
    {
      prefix: 'health webhook test',
      description: 'post a test event to the health webhook',
      args: [],
      permission: 'rw',
      run: (request, context) => this.#test(request, context),
    },
    {
      prefix: 'health webhook rm',
      description: 'remove the health webhook, and discard its queue',
      args: [],
      permission: 'rw',
      run: () => {
        this.#change({ url: '', token: '', reported: {}, firstId: this.#state.nextId, dropped: 0 })
        return committed('removed the health webhook')
      },
    },
  ]
  readonly #health: HealthService
  #store: StoreReader | undefined
  #committed: State = { url: '', token: '', reported: {}, firstId: 1, nextId: 1, dropped: 0 }
  #pending: State | undefined
  readonly #newEvents = new Map<number, string>()
  /** The id up to which this leader has delivered. The queue follows at the next tick, when changes may be proposed. */
  #deliveredId = 0
  #differsSinceMs: number | undefined
  #failure: { readonly why: string; readonly delayMs: number; readonly retryAtMs: number } | undefined
  #isFailureLogged = false

  constructor(health: HealthService) {
    this.#health = health
  }

  get #state(): State {
    return this.#pending ?? this.#committed
  }
  #change(changes: Partial<State>): void {
    this.#pending = { ...this.#state, ...changes }
  }

  // ---- delivery, on the leader

  /** Returns the committed event to send now, if there is one. */
  due(monotonicMs: number): Delivery | undefined {
    const { url, token, firstId, nextId } = this.#committed
    const id = Math.max(firstId, this.#deliveredId + 1)
    const body = id < nextId && monotonicMs >= (this.#failure?.retryAtMs ?? monotonicMs) && this.#store?.get(PREFIX, `event_${id}`)
    return body ? { id, url, token, body: fromUtf8(body) } : undefined
  }
  /** @param why undefined after a success. It must not contain the URL or the token. */
  attempted({ id, url, token }: Delivery, why: string | undefined, monotonicMs: number): void {
    if (url !== this.#committed.url || token !== this.#committed.token) return
    if (why === undefined) this.#deliveredId = Math.max(this.#deliveredId, id)
    const delayMs = Math.min((this.#failure?.delayMs ?? RETRY_FIRST_MS / 2) * 2, RETRY_MAX_MS)
    this.#failure = why === undefined ? undefined : { why, delayMs, retryAtMs: monotonicMs + delayMs }
  }

  // ---- events

  tick(context: MonContext): void {
    const { url, reported, firstId } = this.#state
    if (!context.isLeader || url === '') return
    if (this.#deliveredId >= firstId) this.#change({ firstId: this.#deliveredId + 1 })
    if (this.#failure && !this.#isFailureLogged)
      context.clog('warn', `cannot call the health webhook, and will keep trying: ${this.#failure.why}`)
    this.#isFailureLogged = this.#failure !== undefined
    if (!this.#health.isUpToDate) return
    const health = this.#health.health(context)
    const now = Object.fromEntries(activeChecks(health).map(({ code, severity }) => [code, severity]))
    const raised = Object.keys(now).filter((code) => now[code] !== reported[code])
    const cleared = Object.keys(reported).filter((code) => now[code] === undefined)
    this.#differsSinceMs = raised.length + cleared.length > 0 ? (this.#differsSinceMs ?? context.monotonicMs) : undefined
    if (this.#differsSinceMs === undefined || context.monotonicMs - this.#differsSinceMs < SETTLE_MS) return
    this.#differsSinceMs = undefined
    this.#enqueue('health', health, { previous_status: statusOf(reported), raised, cleared }, context)
    this.#change({ reported: now })
  }

  #enqueue(type: 'health' | 'test', health: Health, change: object, { fsid, nowMs }: MonContext): number {
    const { firstId, nextId: id } = this.#state
    const lost = id - firstId >= QUEUE_MAX ? 1 : 0
    const dropped = this.#state.dropped + lost
    const { status } = health
    const checks = activeChecks(health).map(({ code, severity, summary, detail }) => {
      const lines = detail.slice(0, DETAIL_LINES_MAX).map((line) => line.slice(0, LINE_CHARS_MAX).toWellFormed())
      return { code, severity, summary, detail: lines }
    })
    const summaries = checks.map(({ summary }) => summary).join('; ')
    const text = `${type === 'test' ? 'Test from ' : ''}Sepiola ${fsid.slice(0, 8)}: ${status}${summaries && ` ${summaries}`}`
    const time = new Date(nowMs).toISOString()
    this.#newEvents.set(id, JSON.stringify({ version: VERSION, id, type, fsid, time, status, ...change, checks, dropped, text }))
    this.#change({ firstId: firstId + lost, nextId: id + 1, dropped })
    return id
  }

  // ---- commands

  #set(request: CommandRequest): CommandResult {
    const given = textArg(request, 'url') ?? ''
    const url = URL.parse(given)
    if (!url || !['http:', 'https:'].includes(url.protocol) || url.href.length > SECRET_CHARS_MAX)
      throw invalid(`invalid webhook URL: expected up to ${SECRET_CHARS_MAX} characters that begin with http:// or https://`)
    const token = Buffer.from(request.data).toString('latin1').trim()
    if (token.length > SECRET_CHARS_MAX || !/^[!-~]*$/.test(token))
      throw invalid(`invalid webhook token: expected up to ${SECRET_CHARS_MAX} printable ASCII characters, without spaces`)
    if (token !== '' && url.username + url.password !== '')
      throw invalid('a webhook cannot have both a token and a user in its URL: omit one of them')
    this.#change({ url: url.href, token })
    this.#failure = undefined
    return committed(`health changes are now posted to ${url.origin}; try it with 'sepiola health webhook test'`)
  }

  #test(request: CommandRequest, context: MonContext): CommandResult {
    if (this.#state.url === '') throw new SepiolaError('ENOENT', "no health webhook is set; set one with 'sepiola health webhook set URL'")
    const health = this.#health.health(context)
    const id = this.#enqueue('test', health, { previous_status: health.status, raised: [], cleared: [] }, context)
    this.#failure = undefined
    return { ...answer(request, { id } satisfies Replies['health webhook test'], `queued test event ${id}`), afterCommit: true }
  }

  #show(request: CommandRequest): CommandResult {
    const { url, token, firstId, nextId, dropped } = this.#committed
    const origin = URL.parse(url)?.origin ?? null
    const queued = nextId - Math.max(firstId, this.#deliveredId + 1)
    const why = (origin && this.#failure?.why) ?? null
    const status: WebhookStatus = { origin, has_token: token !== '', queued, next_id: nextId, dropped, last_error: why }
    const text = `${origin}${token && ' with a token'}: ${queued} events queued, ${dropped} dropped${why ? `; the last attempt failed: ${why}` : ''}`
    return answer(request, status satisfies Replies['health webhook show'], origin ? text : 'no health webhook is set')
  }

  // ---- the store

  refresh(store: StoreReader): void {
    this.#store = store
    const bytes = store.get(PREFIX, 'state')
    if (!bytes) return
    const { url, token, reported, firstId, nextId, dropped } = pb.HealthWebhookState.decode(bytes)
    this.#committed = { url, token, reported, firstId, nextId, dropped }
  }
  onDeposed(): void {
    this.#pending = this.#differsSinceMs = this.#failure = undefined
    this.#newEvents.clear()
  }
  hasPending(): boolean {
    return this.#pending !== undefined
  }
  takePending(): StoreWrite[] {
    const state = this.#state
    const put = (key: string, value: Uint8Array): StoreWrite => ({ op: 'put', prefix: PREFIX, key, value })
    const writes = [put('state', pb.HealthWebhookState.encode({ version: VERSION, ...state }))]
    for (const [id, body] of this.#newEvents) writes.push(put(`event_${id}`, utf8(body)))
    for (let id = this.#committed.firstId; id < state.firstId; id++) writes.push({ op: 'erase', prefix: PREFIX, key: `event_${id}` })
    this.#pending = undefined
    this.#newEvents.clear()
    return writes
  }
}
