// The routes for users, groups, policies and service accounts. They run the operations of `mc admin` with those operations' own checks of
// rights, so a session can do exactly what its key can do with mc.
import { fromUtf8, isBytes, utf8 } from '../../../src/base/mod.ts'
import { adminOperationName, associationNeed, identityOperations, isObject, minioAdminActions } from '../../../src/rgw/for-dashboard.ts'
import type { Caller } from '../../../src/rgw/service/identities/caller.ts'
import { isPermitted } from '../../../src/rgw/service/identities/permissions/minio.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, jsonBody, type Routes } from '../http/route.ts'
import { reported } from '../s3/report.ts'
import { checkAccess } from './access-check.ts'
import { withCaller } from './caller.ts'

const BODY_BYTES_MAX = 256 << 10
const operations = new Map<unknown, (typeof identityOperations)[string]>(Object.entries(identityOperations))

/** @throws HttpError 400, 413. */
async function requestOf(call: Call) {
  const { operation: name, query: given = {}, body = '' } = await jsonBody(call, BODY_BYTES_MAX)
  const operation = operations.get(name)
  if (!operation || !isObject(given) || typeof body !== 'string')
    throw new HttpError(400, "invalid request: expected an 'operation' such as 'GET list-users', an object 'query' and a string 'body'")
  const query = Object.entries(given).map(([parameter, value]): [string, string] => {
    if (operation.takes.includes(parameter) && typeof value === 'string' && value.isWellFormed()) return [parameter, value]
    throw new HttpError(400, `invalid parameter '${parameter}': ${name} takes the strings [${operation.takes.join(', ')}]`)
  })
  return { name: String(name), operation, query, body: utf8(body) }
}

const actionsOf = (caller: Caller): string[] =>
  minioAdminActions
    .map((name) => name.slice('admin:'.length))
    .filter((action) => isPermitted(caller, action === associationNeed.action ? associationNeed : { action }))

export const routes = (host: ClusterHost): Routes => ({
  'GET actions': (call) => withCaller(host, call, actionsOf),
  'POST check': (call) => checkAccess(host, call),
  'POST call': async (call) => {
    const { name, operation, ...request } = await requestOf(call)
    const { body } = await reported(host, call, (notes) => {
      if (!name.startsWith('GET ')) Object.assign(notes, { name: adminOperationName(name), parameters: request.query })
      return withCaller(host, call, (caller) => operation.run({ ...caller, ...request, notes }))
    })
    return isBytes(body) && body.byteLength > 0 ? JSON.parse(fromUtf8(body)) : null
  },
})
