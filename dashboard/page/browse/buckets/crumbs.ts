// The links from all buckets down to a folder.
import { href, type Query } from '../../kit/mod.ts'
import type { Crumb } from '../layout.tsx'
import { s3Text } from './texts.ts'

/** @param kept the parameters that the links within the bucket keep. */
export const crumbsOf = (bucket: string, prefix: string, kept: Query = {}): Crumb[] => [
  [s3Text.all, href('buckets')],
  [bucket, href('buckets', { bucket, ...kept })],
  ...[...prefix.matchAll(/[^/]*\//gy)].map(
    ({ 0: part, index }): Crumb => [part.slice(0, -1), href('buckets', { bucket, prefix: prefix.slice(0, index) + part, ...kept })],
  ),
]
