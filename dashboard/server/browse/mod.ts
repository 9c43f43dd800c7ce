// The server side of the three browsers. Each has the routes list, details, content (GET and PUT) and exists under its name.
import type { ClusterHost } from '../host.ts'
import type { Routes } from '../http/route.ts'
import { bucketRoutes } from './buckets/routes.ts'
import { fileRoutes } from './files/routes.ts'
import { objectRoutes } from './objects/routes.ts'

export const routes = (host: ClusterHost): Routes => ({ ...bucketRoutes(host), ...fileRoutes(host), ...objectRoutes(host) })
