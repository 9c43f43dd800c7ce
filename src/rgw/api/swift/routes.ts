// The Swift router: maps a request to its operation, and to the headers and parameters that the operation supports.
import { getAccount, postAccount } from './account.ts'
import type { SwiftCall, SwiftOperation } from './call.ts'
import { copyFrom, copyTo, restoreVersion } from './copy-object.ts'
import { deleteMany, deleteOne, deleteWithSegments } from './delete.ts'
import { getContainer, headContainer } from './get-container.ts'
import { getObject } from './get-object.ts'
import { postObject } from './post-object.ts'
import { postContainer, putContainer } from './put-container.ts'
import { putManifest } from './put-manifest.ts'
import { putObject } from './put-object.ts'

type Route = readonly [operation: SwiftOperation, ...obeyed: RegExp[]]

const containerSettings = /^x-(remove-)?(container-(meta-|read$|write$)|(versions|history)-location$|versions-enabled$)/
const objectMetadata = /^x-((remove-)?object-meta-|object-manifest$|detect-content-type$|(remove-)?delete-(at|after)$)/
const manifestItself = /^multipart-manifest=get$/
const version = /^version-id$/
const reading = [/^if-/, manifestItself, version]
const writing = [objectMetadata, /^if-(none-)?match$/]
const copying = [...writing, /^x-fresh-metadata$/, manifestItself, version]

function putRoute({ headers, query }: SwiftCall): Route {
  if (headers.has('x-copy-from')) return [copyFrom, ...copying, /^x-copy-from(-account)?$/]
  if (query.has('version-id')) return [restoreVersion, version]
  if (query.has('multipart-manifest')) return [putManifest, ...writing, /^multipart-manifest=put$/]
  return [putObject, ...writing, /^content-md5$/]
}

/** Returns the routes for the call's path, by method. */
export function routesOf(call: SwiftCall): Readonly<Record<string, Route>> {
  const { container, object, query } = call
  if (object !== '') {
    return {
      GET: [getObject, ...reading],
      HEAD: [getObject, ...reading],
      PUT: putRoute(call),
      POST: [postObject, objectMetadata],
      COPY: [copyTo, ...copying, /^destination(-account)?$/],
      DELETE: query.has('multipart-manifest')
        ? [deleteWithSegments, /^multipart-manifest=delete$/, version]
        : [deleteOne, /^if-match$/, version],
    }
  }
  if (container !== '') {
    return {
      GET: [getContainer, /^(versions|version_marker)$/],
      HEAD: [headContainer],
      PUT: [putContainer, containerSettings],
      POST: [postContainer, containerSettings],
      DELETE: [deleteOne],
    }
  }
  if (query.has('bulk-delete')) return { POST: [deleteMany, /^bulk-delete$/], DELETE: [deleteMany, /^bulk-delete$/] }
  return { GET: [getAccount], HEAD: [getAccount], POST: [postAccount, /^x-(remove-)?account-meta-/] }
}
