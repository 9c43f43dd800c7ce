// Translates the flags and variables of `sepiola server` into the options of a cluster. It only reads, so a refused start changes nothing.

import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { GATEWAY_THREADS_MAX, type ServerBackups } from '../../../cluster/internal.ts'
import { type ClusterOptions, type DashboardOptions, hasAdminKey, hasCluster, hasJoined, readLayout } from '../../../cluster/mod.ts'
import { isLoopback } from '../../base/mod.ts'
import { adminUidOf, SERVER_ROOT_UID } from '../../datadir/layout.ts'
import { isInImage } from '../../datadir/server-folder.ts'
import { checkKey } from '../../rgw/mod.ts'
import { externalKey } from '../../rgw/storage/keys/external-key.ts'
import { UsageError } from '../common/io.ts'
import { OFF, ON, toggleFlag, wordsOf } from '../settings/read.ts'
import { DEFAULT_ADDRESS, folderOf, type ListenAddress, listenAddress, plainOptions, type ServerArguments } from './arguments.ts'
import { serverBackups } from './backups.ts'
import { droppedSettings } from './dropped.ts'
import { surveyServerFolder } from './folder.ts'
import { warningsAboutFlags } from './minio-flags.ts'
import { openIdProviders } from './openid.ts'
import { Variables } from './variables.ts'
import { auditWebhooksIn, webhooksIn } from './webhooks.ts'

export interface ServerSettings {
  /** The absolute path of DIR. */
  readonly folder: string
  readonly options: ClusterOptions & { readonly dir: string }
  /** The folder of further CA certificates that webhooks are verified with. */
  readonly authorities: string
  /** The variables of the external key and of the setup file. The gateway reads them from the environment, even if a file has supplied them. */
  readonly exported: Readonly<Record<string, string>>
  readonly gatewayThreads: number | undefined
  readonly backups: ServerBackups
  readonly warnings: readonly string[]
}

const DEFAULT_KEY = 'minioadmin'
const ALL_ADDRESSES = '0.0.0.0'
const LOOPBACK = '127.0.0.1'
/** Variables that ask for what the server does anyway, with the values for which that is true. */
const ALREADY_TRUE: ReadonlyMap<string, RegExp> = new Map([
  ['MINIO_UPDATE', /^off$/i],
  ['MINIO_CALLHOME_ENABLE', /^off$/i],
  ['MINIO_API_ROOT_ACCESS', /^on$/i],
  ['MINIO_KMS_AUTO_ENCRYPTION', /^off$/i],
])
/** These values are refused, because a server that only warned would be less protected than its operator believes. */
const PROTECTIONS: ReadonlyMap<string, readonly [value: RegExp, advice: string]> = new Map([
  ['MINIO_API_ROOT_ACCESS', [OFF, 'give the root user a long random password']],
  ['MINIO_KMS_AUTO_ENCRYPTION', [ON, "set each bucket's default encryption with 'mc encrypt set sse-s3'"]],
])

interface RootKey {
  readonly accessKey: string
  readonly secretKey: string
}

/** Returns the root credentials that the variables give. */
function givenKey(variables: Variables): RootKey | undefined {
  const user = variables.secret('ROOT_USER', 'ACCESS_KEY')
  const password = variables.secret('ROOT_PASSWORD', 'SECRET_KEY')
  if (user && password) {
    try {
      return checkKey({ accessKey: user.value, secretKey: password.value })
    } catch (error) {
      throw new UsageError(`cannot use ${user.name} and ${password.name}: ${(error as Error).message}`)
    }
  }
  if (user) throw new UsageError(`${user.name} is set without a password: set MINIO_ROOT_PASSWORD too`)
  if (password) throw new UsageError(`${password.name} is set without a user: set MINIO_ROOT_USER too`)
  return undefined
}

function defaultBuckets(variables: Variables): Required<Pick<ClusterOptions, 'buckets' | 'publicBuckets'>> {
  const variable = variables.find('DEFAULT_BUCKETS')
  const pairs = wordsOf(variable).map((word) => {
    const [, name, access] = /^([^:]+)(?::(?:none|private|(download|upload|public)))?$/.exec(word) ?? []
    if (name === undefined)
      throw new UsageError(`invalid entry '${word}' in ${variable?.name}: expected NAME, NAME:download, NAME:upload or NAME:public`)
    return [name, access as 'download' | 'upload' | 'public' | undefined] as const
  })
  return {
    buckets: pairs.map(([name]) => name),
    publicBuckets: Object.fromEntries(pairs.flatMap(([name, access]) => (access ? [[name, access]] : []))),
  }
}

/** A folder with CAs has a purpose even without a certificate. */
function certificateIn(folder: string, isGiven: boolean, warnings: string[]): ClusterOptions['s3Tls'] {
  const [cert, key] = [join(folder, 'public.crt'), join(folder, 'private.key')]
  const missing = [cert, key].filter((path) => !existsSync(path))
  if (missing.length === 0) return { cert, key }
  if (missing.length === 1) throw new UsageError(`cannot serve HTTPS: ${missing[0]} does not exist; add it, or remove the other file`)
  if (isGiven && !existsSync(join(folder, 'CAs')))
    warnings.push(`${folder} contains no public.crt and private.key, so the server uses plain HTTP`)
  return false
}

function consoleOptions(
  variables: Variables,
  address: ListenAddress | undefined,
  anyHost: string,
  shared: Pick<DashboardOptions, 'rootUser' | 'tls'>,
): ClusterOptions['dashboard'] {
  const url = variables.find('BROWSER_REDIRECT_URL')?.value ?? ''
  const redirect = variables.isOn('BROWSER_REDIRECT') ?? true
  const faults = variables.isOn('CONSOLE_FAULTS') ?? false
  if (variables.isOn('BROWSER') === false) return false
  const host = address ? (address.host ?? anyHost) : LOOPBACK
  // A published container port is reached under names that the server cannot know.
  const origins = isLoopback(host) ? [] : ['*']
  return { ...shared, host, port: address?.port || undefined, origins, url, redirect, s3Url: '', faults }
}

const isDefaultKey = ({ accessKey, secretKey }: RootKey): boolean => accessKey === DEFAULT_KEY && secretKey === DEFAULT_KEY

const defaultKeyWarning = (isConfined: boolean): string =>
  `the root credentials are the default, ${DEFAULT_KEY}:${DEFAULT_KEY}${isConfined ? ', so the server listens only on loopback' : ''}: set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD`

/** A server must not expose default credentials that its operator has not chosen. @throws UsageError. */
function assertOnlyLoopback(addresses: readonly (ListenAddress | undefined)[]): void {
  const open = addresses.find((address) => address?.host !== undefined && !isLoopback(address.host))
  if (open)
    throw new UsageError(
      `cannot listen on ${open.host} with the default credentials ${DEFAULT_KEY}:${DEFAULT_KEY}: set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD`,
    )
}

/** @throws SepiolaError EINVAL. */
function externalKeyVariables(variables: Variables): Record<string, string> {
  const found = variables.find('KMS_SECRET_KEY_FILE', 'KMS_SECRET_KEY')
  const given = found ? { [found.name]: found.value } : {}
  externalKey(given)
  return { ...given, SEPIOLA_KMS_LOST_KEY: variables.find('KMS_LOST_KEY')?.value ?? '' }
}

/** @throws UsageError. */
function gatewayThreadsIn(variables: Variables): number | undefined {
  const found = variables.find('GATEWAY_THREADS')
  if (!found) return undefined
  const count = Number(found.value)
  if (Number.isInteger(count) && count >= 1 && count <= GATEWAY_THREADS_MAX) return count
  throw new UsageError(`invalid value '${found.value}' for ${found.name}: expected a number from 1 to ${GATEWAY_THREADS_MAX}`)
}

/** Refuses or warns about each variable that no setting has read. @throws UsageError. */
function checkUnused(variables: Variables, warnings: string[]): void {
  for (const { name, value } of variables.unused()) {
    const [protects, advice] = PROTECTIONS.get(name) ?? []
    if (protects?.test(value)) throw new UsageError(`${name}=${value} is not supported: remove it, and ${advice}`)
    if (!ALREADY_TRUE.get(name)?.test(value))
      warnings.push(`${name} is not supported and has no effect; 'sepiola help server' lists the variables`)
  }
}

/** @throws UsageError, or SepiolaError if DIR cannot be used. */
export function serverSettings({ flags, args }: ServerArguments, environment: NodeJS.ProcessEnv): ServerSettings {
  const warnings = warningsAboutFlags(flags)
  const variables = new Variables(environment)
  const addressOf = (flag: 'address' | 'console-address', name: string): ListenAddress | undefined => {
    const variable = variables.find(name)
    const given = flags[flag] ? { name: `--${flag}`, value: flags[flag] } : variable
    return given && listenAddress(given)
  }
  const s3Address = addressOf('address', 'ADDRESS') ?? DEFAULT_ADDRESS
  const consoleAddress = addressOf('console-address', 'CONSOLE_ADDRESS')
  const volumes = variables.find('VOLUMES')?.value.trim().split(/\s+/) ?? []
  const folder = resolve(folderOf(args.length > 0 ? args : volumes))
  const survey = surveyServerFolder(folder)
  warnings.push(...survey.warnings)
  const before = hasCluster(survey.dataDir) ? readLayout(survey.dataDir) : undefined
  if (before && !hasAdminKey(survey.dataDir, before))
    throw new UsageError(
      `${folder} has joined another machine's cluster: start it with 'sepiola up'. It can run as a server after 'sepiola cluster fetch-admin-key'`,
    )

  const inImage = isInImage(environment)
  const given = givenKey(variables)
  const key = given ?? { accessKey: before?.s3.accessKeyId ?? DEFAULT_KEY, secretKey: before?.s3.secretAccessKey ?? DEFAULT_KEY }
  const plain = plainOptions(flags, variables, environment)
  const anyCredentials = plain.s3AnyCredentials
  const needsKey = isDefaultKey(key) && !given && !inImage && anyCredentials !== 'everywhere'
  if (needsKey) assertOnlyLoopback([s3Address, consoleAddress])
  const anyHost = needsKey || anyCredentials === true ? LOOPBACK : ALL_ADDRESSES
  if (isDefaultKey(key)) warnings.push(defaultKeyWarning(needsKey))
  else if (!given) warnings.push('MINIO_ROOT_USER and MINIO_ROOT_PASSWORD are not set, so the previous root credentials stay valid')

  const configDir = flags['config-dir']
  if (configDir && existsSync(join(configDir, 'config.json')))
    warnings.push(`${join(configDir, 'config.json')} is not read: give its settings with variables, which 'sepiola help server' lists`)
  const certs = resolve(flags['certs-dir'] ?? join(configDir || join(homedir(), '.minio'), 'certs'))
  const s3Tls = certificateIn(certs, flags['certs-dir'] !== undefined, warnings)
  const adminUid = before ? adminUidOf(before.s3) : SERVER_ROOT_UID
  const dashboard = consoleOptions(variables, consoleAddress, anyHost, { rootUser: adminUid, tls: s3Tls !== false })
  const { buckets, publicBuckets } = defaultBuckets(variables)
  const options = {
    ...(before ? {} : { osds: 1 }),
    ...plain,
    ...(before && hasJoined(before) ? {} : ({ adminUid, store: 'block' } as const)),
    ...key,
    dir: survey.dataDir,
    tls: toggleFlag(flags, 'tls'),
    revokesOldKey: true,
    s3Host: s3Address.host ?? anyHost,
    s3Port: s3Address.port,
    s3Tls,
    s3Webhooks: webhooksIn(variables, warnings),
    s3AuditWebhooks: auditWebhooksIn(variables, warnings),
    buckets: [...survey.buckets, ...buckets],
    publicBuckets,
    openId: openIdProviders(variables, warnings),
    dashboard,
  } as const
  if (before && !hasJoined(before)) warnings.push(...droppedSettings(before.s3, options))
  const backups = serverBackups(variables, survey.dataDir, warnings)
  const exported = { ...(plain.setup && variables.namedIn(plain.setup)), ...externalKeyVariables(variables) }
  const gatewayThreads = gatewayThreadsIn(variables)
  checkUnused(variables, warnings)
  return { folder, options, exported, gatewayThreads, authorities: join(certs, 'CAs'), backups, warnings }
}
