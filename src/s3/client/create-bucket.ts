// Creates a bucket in the region of its endpoint.
import { xmlDocument } from '../xml/mod.ts'
import { DEFAULT_REGION } from './addresses.ts'
import type { S3Client } from './client.ts'
import { isRefusal } from './errors.ts'
import type { S3Request } from './types.ts'

export async function createBucket(
  client: S3Client,
  request: Pick<S3Request, 'headers' | 'signal'> & { readonly bucket: string },
): Promise<void> {
  const createIn = (region: string): Promise<unknown> => {
    const body = region === DEFAULT_REGION ? '' : xmlDocument('CreateBucketConfiguration', { LocationConstraint: region })
    return client.send({ ...request, method: 'PUT', body })
  }
  const first = client.regionOf(request.bucket)
  await createIn(first).catch((error: unknown) => {
    const corrected = client.regionOf(request.bucket)
    return isRefusal(error) && corrected !== first ? createIn(corrected) : Promise.reject(error)
  })
}
