// Builds command arguments so that a name is never parsed as an option or as two names.

/** @param command the fixed words and options. */
export const withNames = (command: string, ...names: readonly string[]): string[] => [
  ...command.split(' '),
  ...(names.some((name) => name.startsWith('-')) ? ['--'] : []),
  ...names,
]

export interface ImageLocation {
  readonly pool: string
  readonly namespace: string
}

/** Without --namespace, --pool=A/B would mean namespace B of pool A. */
export const placeFlags = (pool: string, namespace = ''): string[] => [
  `--pool=${pool}`,
  ...(namespace || pool.includes('/') ? [`--namespace=${namespace}`] : []),
]

export const imageSpec = ({ pool, namespace }: ImageLocation, image: string): string => `${pool}/${namespace && `${namespace}/`}${image}`

/** Builds `rbd VERB` for images (NAME or NAME@SNAP) in one location. Uses flags if the pool name contains a separator of image specs. */
export function rbdWords(verb: string, place: ImageLocation, images: readonly string[], flags: readonly string[] = []): string[] {
  const isPlain = !/^-|[/@]/.test(place.pool + place.namespace)
  const target = images.length > 1 ? [`--dest-pool=${place.pool}`, `--dest-namespace=${place.namespace}`] : []
  const rest = isPlain
    ? [...images.map((image) => imageSpec(place, image)), ...flags]
    : [...placeFlags(place.pool, place.namespace), ...target, ...flags, '--', ...images]
  return ['rbd', ...verb.split(' '), ...rest]
}
