// Api: checks the session of an API call and dispatches the call to its route.
import { version } from '../../src/base/mod.ts'
import type { ClusterInfo, SessionState } from '../contract/session.ts'
import type { ClusterHost } from './host.ts'
import { type Call, HttpError, jsonBody, type Routes } from './http/route.ts'
import { Sessions } from './http/sessions.ts'
import { apiParts, openParts, type Part } from './routes.ts'

/** The size limit of the sign-in request, which is read before authentication. */
const SIGN_IN_BYTES_MAX = 16 << 10

const own = <T>(table: Readonly<Record<string, T>>, name: string): T | undefined => (Object.hasOwn(table, name) ? table[name] : undefined)

export const isApiPath = (path: string): boolean => path.startsWith('api/') || Object.hasOwn(openParts, path)

export class Api {
  readonly #host: ClusterHost
  readonly #sessions: Sessions
  readonly #facts: ClusterInfo
  readonly #loaded = new Map<Part, Promise<Routes>>()

  readonly #sessionRoutes: Routes = {
    'GET session': (call): SessionState => ({ hasCluster: true, cluster: this.#sessions.admits(call) ? this.#facts : undefined }),
    'POST session': async (call) => {
      const { password } = await jsonBody(call, SIGN_IN_BYTES_MAX)
      if (typeof password !== 'string') throw new HttpError(400, "the request has no 'password' field")
      return { token: this.#sessions.open(call, password), cluster: this.#facts }
    },
    'DELETE session': (call) => this.#sessions.close(call),
  }

  constructor(host: ClusterHost, password: string) {
    this.#host = host
    this.#facts = { fsid: host.layout().fsid, dir: host.dir, isInline: host.runner.isInline, version }
    this.#sessions = new Sessions(password, this.#facts.fsid)
  }

  /** @throws HttpError 401 or 404, and any error of the route. */
  async answer(call: Call, path: string): Promise<unknown> {
    const [routes, name] = await this.#find(call, path)
    const route = own(routes, `${call.request.method} ${name}`)
    if (!route) throw new HttpError(404, `route ${call.request.method} /${path} does not exist`)
    call.signal.throwIfAborted()
    return route(call)
  }

  async #find(call: Call, path: string): Promise<[Routes, name: string]> {
    if (path === 'api/session') return [this.#sessionRoutes, 'session']
    if (Object.hasOwn(openParts, path)) return [await this.#routesOf(openParts[path]), path]
    if (!this.#sessions.admits(call)) throw new HttpError(401, 'authentication required: sign in with the dashboard password')
    const [, part = '', ...rest] = path.split('/')
    return [await this.#routesOf(own(apiParts, part)), rest.join('/')]
  }

  async #routesOf(part: Part | undefined): Promise<Routes> {
    if (!part) return {}
    const routes = this.#loaded.get(part) ?? part().then((loaded) => (this.#host.signal.aborted ? {} : loaded.routes(this.#host)))
    this.#loaded.set(part, routes)
    return routes
  }
}
