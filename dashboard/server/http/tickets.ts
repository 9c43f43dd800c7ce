// Responds to slow calls with a ticket to poll. A browser has six connections for all tabs, so blocked calls would leave none for clearing
// the fault.
// Proxies also time out a response after a minute.

import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers'
import { withDeadline } from '../../../src/env/mod.ts'
import { timers } from '../../../src/env/node/timers.ts'
import { ACCEPTS_TICKET, type Ticket } from '../../contract/tickets.ts'
import { type Call, HttpError, type Route, type Routes, required, sendJson } from './route.ts'

const TICKET_AFTER_MS = 1000
/** How long a result is kept for its caller. A hidden tab may poll only once a minute. */
const KEPT_MS = 600_000
const PENDING = Symbol('pending')

/** @param routes must limit their own concurrency, and must keep running after the response has closed. */
export function withTickets(routes: Routes): Routes {
  const results = new Map<string, Promise<unknown>>()

  async function answer({ response }: Call, ticket: string, patienceMs: number): Promise<unknown> {
    const running = results.get(ticket)
    if (!running) throw new HttpError(404, 'the command has finished, but its result is no longer available')
    const result = await withDeadline(timers, { ms: patienceMs, late: () => PENDING }, running)
    if (result === PENDING) return sendJson(response, 202, { ticket } satisfies Ticket)
    results.delete(ticket)
    return result
  }

  function begin(route: Route, call: Call): unknown {
    if (call.request.headers['prefer'] !== ACCEPTS_TICKET) return route(call)
    const ticket = randomUUID()
    const result = Promise.resolve(route(call))
    const expire = () => setTimeout(() => results.delete(ticket), KEPT_MS).unref()
    result.then(expire, expire)
    results.set(ticket, result)
    return answer(call, ticket, TICKET_AFTER_MS)
  }

  return {
    ...Object.fromEntries(Object.entries(routes).map(([name, route]) => [name, (call: Call) => begin(route, call)])),
    'GET ticket': (call) => answer(call, required(call, 'ticket'), 0),
  }
}
