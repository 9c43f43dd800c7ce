// The dashboard's reading of a gateway's errors.
import { expect, test } from 'vitest'
import { refusalOf } from '../../../dashboard/server/s3/gateways.ts'

// A batch continues after a status of up to 500, which concerns only one object.
test.each([
  ['InternalError', 500],
  ['PreconditionFailed', 412],
  ['ServiceUnavailable', 503],
  ['Unknown', 502],
])('a copy that fails with %s after its status 200 has the status %i', (code, status) => {
  const body = Buffer.from(`<?xml version="1.0"?>\n  <Error><Code>${code}</Code><Message>failed</Message></Error>`)
  expect(refusalOf({ method: 'PUT', bucket: 'photos', key: 'a' }, { status: 200, headers: {}, body })?.status).toBe(status)
})
