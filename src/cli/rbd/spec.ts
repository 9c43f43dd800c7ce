// Parsing of image specs, snapshot specs, sizes and the common `rbd` flags.
import { parseSize } from '../../base/mod.ts'
import { commandWord } from '../../env/node/mod.ts'
import { type IoCtx, isCode, type Rados, RadosError } from '../../librados/mod.ts'
import { type FeatureName, parseFeature } from '../../rbd/mod.ts'
import type { FlagValues } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import type { CREATE_FLAGS, DESTINATION_FLAGS } from './command.ts'

export const DEFAULT_POOL = 'rbd'
export interface Spec {
  readonly pool: string
  readonly namespace: string
  readonly image: string
  readonly snap: string | undefined
}

/** Parses [POOL/[NAMESPACE/]]IMAGE[@SNAP]. @throws UsageError. */
export function parseSpec(
  text: string,
  fallback: { pool?: string | undefined; namespace?: string | undefined; snap?: string | undefined } = {},
): Spec {
  const found = /^(?:([^/@]+)\/(?:([^/@]+)\/)?)?([^/@]+)(?:@([^/@]+))?$/.exec(text)
  if (!found) throw new UsageError(`invalid image spec '${text}': expected [POOL/[NAMESPACE/]]IMAGE[@SNAP]`)
  return {
    pool: found[1] ?? fallback.pool ?? DEFAULT_POOL,
    namespace: found[2] ?? fallback.namespace ?? '',
    image: found[3] as string,
    snap: found[4] ?? fallback.snap,
  }
}

interface SpecValues {
  pool?: string | undefined
  namespace?: string | undefined
  image?: string | undefined
  snap?: string | undefined
}
/** Returns the image given by the positional argument, or by --image with --pool and --snap. @throws UsageError. */
export function imageSpec(values: SpecValues, positional: string | undefined, snap: 'none' | 'maybe' | 'must'): Spec {
  const text = positional ?? values.image
  if (text === undefined) throw new UsageError('missing image name')
  const spec = parseSpec(text, values)
  if (snap === 'none' && spec.snap !== undefined)
    throw new UsageError(`this command does not accept a snapshot: specify '${text}' without '@${spec.snap}'`)
  if (snap === 'must' && spec.snap === undefined) throw new UsageError(`missing snapshot name in '${text}': expected IMAGE@SNAP`)
  return spec
}

/** Returns the destination image. Its pool and namespace default to `fallback`. */
export function destSpec(
  values: FlagValues<typeof DESTINATION_FLAGS>,
  positional: string | undefined,
  fallback: { pool?: string | undefined; namespace?: string | undefined },
): Spec {
  const text = positional ?? values.dest
  if (text === undefined) throw new UsageError('missing destination image name')
  return parseSpec(text, { pool: values['dest-pool'] ?? fallback.pool, namespace: values['dest-namespace'] ?? fallback.namespace })
}
/** Parses POOL[/NAMESPACE]. */
export function poolSpec(values: SpecValues, positional: string | undefined): { pool: string; namespace: string } {
  // Together with --namespace, --pool is taken literally and may contain a slash.
  if (positional === undefined && values.pool !== undefined && values.namespace !== undefined)
    return { pool: values.pool, namespace: values.namespace }
  const [pool = DEFAULT_POOL, namespace = values.namespace ?? ''] = (positional ?? values.pool ?? DEFAULT_POOL).split('/')
  return { pool, namespace }
}

export const openIo = async (rados: Rados, { pool, namespace }: { pool: string; namespace: string }): Promise<IoCtx> => {
  try {
    return await rados.openPool(pool, { namespace })
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
    const program = rados.protocol === 'ceph' ? 'ceph' : 'sepiola'
    throw new RadosError('ENOENT', `pool '${pool}' does not exist; create it with '${program} osd pool create ${commandWord(pool)}'`, {
      cause: error,
    })
  }
}
export const specText = ({ pool, namespace, image, snap }: Spec): string =>
  `${pool}/${namespace ? `${namespace}/` : ''}${image}${snap === undefined ? '' : `@${snap}`}`

export function createOptions(values: FlagValues<typeof CREATE_FLAGS>) {
  const number = (flag: 'order' | 'stripe-count'): number | undefined => {
    const text = values[flag]
    if (text !== undefined && !/^\d+$/.test(text)) throw new UsageError(`invalid value '${text}' for --${flag}: expected an integer`)
    return text === undefined ? undefined : Number(text)
  }
  if (values['image-format'] !== undefined && values['image-format'] !== '2')
    throw new UsageError('--image-format must be 2; other formats are not supported')
  const objectSize = values['object-size'] === undefined ? undefined : parseSize('--object-size', values['object-size'], 'B')
  if (objectSize !== undefined && !Number.isInteger(Math.log2(objectSize)))
    throw new UsageError(`invalid value '${values['object-size']}' for --object-size: it must be a power of two, such as 4M`)
  const shared: readonly FeatureName[] = ['layering']
  return {
    order: objectSize === undefined ? number('order') : Math.log2(objectSize),
    stripeUnit: values['stripe-unit'] === undefined ? undefined : parseSize('--stripe-unit', values['stripe-unit'], 'B'),
    stripeCount: number('stripe-count'),
    dataPool: values['data-pool'],
    features: values['image-shared'] ? shared : values['image-feature'] && featureList(values['image-feature']),
  }
}
/** @throws UsageError. */
export const featureList = (words: readonly string[]): FeatureName[] =>
  words
    .flatMap((word) => word.split(','))
    .map((word) => {
      try {
        return parseFeature(word)
      } catch (error) {
        throw new UsageError((error as Error).message)
      }
    })
