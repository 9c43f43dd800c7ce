// The server side of the three browsers. Each has the routes list, details, content (GET and PUT) and exists under its name.
// Buckets and files also take an upload in parts: POST upload begins it, PUT part adds to it, PUT upload completes it, and DELETE upload aborts it.
import type { ClusterHost } from '../host.ts'
import type { Routes } from '../http/route.ts'
import { bucketRoutes } from './buckets/routes.ts'
import { fileRoutes } from './files/routes.ts'
import { objectRoutes } from './objects/routes.ts'

export const routes = (host: ClusterHost): Routes => ({ ...bucketRoutes(host), ...fileRoutes(host), ...objectRoutes(host) })
