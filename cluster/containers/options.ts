// The options of a cluster in containers, and their translation to flags of `sepiola up`.
import { checkOptions, SepiolaError } from '../../src/base/mod.ts'
import type { ClusterOptions } from '../config/options.ts'

/** The options that a cluster in containers shares with `Cluster.start`. */
export type ContainerClusterOptions = Pick<
  ClusterOptions,
  'buckets' | 'users' | 'setup' | 'accessKey' | 'secretKey' | 's3Region' | 'options'
>

export interface ContainerOptions extends ContainerClusterOptions {
  /** The number of monitors. Default: 1. */
  readonly mons?: number
  /** The number of OSDs. Default: 3. */
  readonly osds?: number
  /** The number of metadata servers. Default: 0. */
  readonly mds?: number
}

/** The port of the gateway inside a container. */
export const S3_PORT = 9000
export const STARTUP_TIMEOUT_MS = 120_000

export const SHARED_OPTIONS = {
  buckets: 'string[]',
  users: 'array',
  setup: 'string',
  accessKey: 'string',
  secretKey: 'string',
  s3Region: 'string',
  options: 'object',
} as const

/** Formats flags in the form --NAME=VALUE, which allows a value to begin with a dash. Undefined values are omitted. */
export const flagsOf = (values: Readonly<Record<string, string | number | undefined>>): string[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]))

function userText(user: NonNullable<ClusterOptions['users']>[number]): string {
  checkOptions(user, { uid: 'string', accessKey: 'string', secretKey: 'string' })
  const { uid, accessKey, secretKey } = user
  if ((accessKey === undefined) !== (secretKey === undefined) || `${uid}${accessKey}`.includes(','))
    throw new SepiolaError('EINVAL', `invalid user '${uid}': give both keys or neither, and no comma in the uid or the access key`)
  return accessKey === undefined ? uid : `${uid},${accessKey},${secretKey}`
}

/** The daemons listen on all addresses, because published ports and Testcontainers' networks each reach a container at another address. */
export const optionFlags = ({ options }: ContainerClusterOptions): string[] =>
  Object.entries({ ms_bind_all_addresses: true, ...options }).map(([name, value]) => `--option=${name}=${value}`)

/** Returns the flags of `up` for the shared options. @throws SepiolaError EINVAL. */
export function upFlags(given: ContainerClusterOptions): string[] {
  checkOptions(given, SHARED_OPTIONS)
  const { buckets, users = [], accessKey, secretKey, s3Region } = given
  return [
    '--no-dashboard',
    ...flagsOf({ 's3-host': '0.0.0.0', bucket: buckets?.join(), 'access-key': accessKey, 'secret-key': secretKey, 's3-region': s3Region }),
    ...users.map((user) => `--s3-user=${userText(user)}`),
    ...optionFlags(given),
  ]
}
