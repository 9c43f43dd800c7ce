// A valid request for each S3 operation that takes an XML document, with as many of its elements as can occur together.
import { operationRows } from '../../support/s3-operations/mod.ts'
import { xmlOf } from '../mutate/xml.ts'
import { ETAG } from './gateway.ts'
import { type Request, request } from './request.ts'

export const documentSamples: readonly Request[] = Object.values(operationRows)
  .flatMap(({ fuzz = [] }) => fuzz)
  .map(([line, document]) => request(line, {}, xmlOf(document).replaceAll('ETAG', ETAG)))
