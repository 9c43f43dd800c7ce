// Single sign-on at the console and through STS, with the faults and habits of real providers. Both ways must agree, and each failure must
// name its remedy.
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { SignedOut, SignOnAttempt } from '../../../dashboard/contract/session.ts'
import { Cluster, type OpenIdProvider } from '../../../src/entry/library.ts'
import { roleArnOf } from '../../../src/rgw/access/openid.ts'
import { openStore } from '../../../src/rgw/mod.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'
import { unusedPort } from '../../support/ports.ts'
import { type Answer, type Script, ScriptedProvider } from '../../support/scripted-provider.ts'

const SECRET = 'se+cr/et='
const WELL_KNOWN = '/.well-known/openid-configuration'
const OK = /^ok$/
const ROOT = { accessKey: 'root', secretKey: 'root-secret' }
const now = Math.floor(Date.now() / 1000)
const providers = new AsyncDisposableStack()
afterAll(() => providers.disposeAsync())

interface Site {
  readonly cluster: Cluster
  readonly provider: ScriptedProvider
}
const settingsOf = ({ issuer, clientId }: ScriptedProvider): OpenIdProvider => ({
  configUrl: issuer + WELL_KNOWN,
  clientId,
  clientSecret: SECRET,
})
const startCluster = (openId: OpenIdProvider[]) =>
  Cluster.start({ osds: 1, store: 'memory', ...ROOT, buckets: ['files'], openId, dashboard: { rootUser: 'admin' } })

async function atConsole({ cluster, provider }: Site): Promise<ApiCaller> {
  const { url } = cluster.dashboard
  const fields = { provider: provider.clientId, page: url }
  const begun = await fetch(`${url}api/sign-on`, { method: 'POST', body: JSON.stringify(fields) })
  if (!begun.ok) throw new Error(await begun.text())
  const attempt = (await begun.json()) as SignOnAttempt
  return apiCaller({ url, ...fields, secret: attempt.secret, response: provider.authorize(attempt.url) })
}
async function throughSts({ cluster, provider }: Site, more: Record<string, string> = {}): Promise<S3> {
  const params = { Action: 'AssumeRoleWithWebIdentity', WebIdentityToken: provider.token(), WebIdentityAccessToken: 'opaque', ...more }
  const { endpoint, region } = cluster.s3
  const xml = await (await fetch(endpoint, { method: 'POST', body: new URLSearchParams(params) })).text()
  const [accessKeyId, secretAccessKey = '', sessionToken, message] = ['AccessKeyId', 'SecretAccessKey', 'SessionToken', 'Message'].map(
    (name) => xml.split(`<${name}>`)[1]?.split('<')[0],
  )
  if (!accessKeyId) throw new Error(message)
  return new S3({ endpoint, region, forcePathStyle: true, credentials: { accessKeyId, secretAccessKey, sessionToken } })
}
const outcomeOf = (signedIn: Promise<unknown>): Promise<string> =>
  signedIn.then(
    () => 'ok',
    ({ message }: Error) => message,
  )

describe("a provider's tokens and answers", () => {
  let site: Site
  const SIGN_OUT = 'https://login.example/logout?tenant=one'
  const discovery = { scopes_supported: ['openid', 'profile', 'offline_access', 'minio', 'storage'], end_session_endpoint: SIGN_OUT }
  const use = (script: Script): void => {
    site.provider.script = { discovery, ...script }
  }
  const admin = async (operation: string, query: object, body: object): Promise<void> => {
    const call = await apiCaller({ url: site.cluster.dashboard.url, ...ROOT })
    const reply = await call('identities/call', { method: 'POST', body: JSON.stringify({ operation, query, body: JSON.stringify(body) }) })
    expect(reply.ok, await reply.text()).toBe(true)
  }
  const addPolicy = (name: string, statement: object) =>
    admin('PUT add-canned-policy', { name }, { Version: '2012-10-17', Statement: [statement] })

  beforeAll(async () => {
    const provider = providers.use(await ScriptedProvider.start())
    site = { provider, cluster: await startCluster([settingsOf(provider)]) }
    await addPolicy('closed', { Effect: 'Deny', Action: 'sts:AssumeRoleWithWebIdentity' })
  })
  afterAll(() => site?.cluster.stop())

  test.each<[string, Script, RegExp]>([
    ['RS256', { header: { alg: 'RS256' } }, OK],
    ['EdDSA', { header: { alg: 'EdDSA' } }, OK],
    ['no key ID', { header: { kid: undefined } }, OK],
    ['no time of issue', { claims: { iat: undefined, sub: 'timeless' } }, OK],
    ['a clock that is 45 seconds ahead', { claims: () => ({ nbf: Math.floor(Date.now() / 1000) + 45 }) }, OK],
    ['further audiences', { claims: () => ({ aud: [site.provider.clientId, 'account'] }) }, OK],
    ['the client only in azp', { claims: () => ({ aud: 'account', azp: site.provider.clientId }) }, OK],
    ['a clock that is ahead', { claims: { nbf: now + 7200 } }, /seconds in the future; correct the clock .* NTP/],
    ['a clock that is behind', { claims: { exp: now - 7200 } }, /seconds ago by the server's clock.*correct the clock .* NTP/],
    ['no expiry', { claims: { exp: undefined } }, /no expiry time.*set one/],
    ['HS256', { header: { alg: 'HS256' } }, /'HS256' is not supported; give the client a signing key.*RS256/],
    ['no signature', { header: { alg: 'none' } }, /'none' is not supported; give the client a signing key/],
    ['an encrypted token', { token: (token) => `${token}.d.e` }, /encrypted; remove the client's encryption key/],
    ['an opaque token', { token: () => 'ya29.opaque' }, /not a JSON Web Token; use the provider's ID token/],
    ['an unknown key', { header: { kid: 'other' } }, /signature does not match.*jwks_uri publishes the key/],
    ['a forged signature', { token: (token) => `${token.slice(0, -8)}AAAAAAAA` }, /signature does not match/],
    ['another audience', { claims: { aud: 'api://default' } }, /audience \(aud\) 'api:\/\/default'.*add that client's ID/],
    ['another issuer', { claims: { iss: 'https://sts.example/' } }, /issuer \(iss\) is 'https:\/\/sts.example\/'.*one fixed public URL/],
    ['no subject', { claims: { sub: undefined } }, /subject \(sub\).*make the provider add this claim/],
    ['no claim', { claims: { policy: undefined, groups: ['a'] } }, /It sent the claims .*groups.*scope.*CLAIM_USERINFO=on.*CLAIM_NAME/],
    ['an empty claim', { claims: { policy: [] } }, /is empty. Give the user a group/],
    ['a claim with objects', { claims: { policy: { admin: { id: 1 } } } }, /holds objects instead of names/],
    ['a name in another case', { claims: { policy: 'ReadWrite' } }, /'ReadWrite', but no such policy exists. Create .* same case/],
    ['a top-level group path', { claims: { policy: ['/readwrite'] } }, OK],
    ['a nested group path', { claims: { policy: ['/team/readwrite'] } }, /full group path must match as a whole/],
    ['withheld groups', { claims: { policy: undefined, _claim_names: { policy: 'src1' } } }, /too many groups.*app roles/],
    ['an avatar in a claim', { claims: { picture: `data:image/png;base64,${'A'.repeat(40_000)}` } }, OK],
    ['oversized claims', { claims: { groups: 'g'.repeat(135_000) } }, /exceed the limit.*fewer groups/],
    ['a Deny', { claims: { policy: 'readwrite,closed' } }, /explicit deny.*Ask an administrator/],
  ])('%s has the same result in both ways', async (_name, script, expected) => {
    use(script)
    for (const signIn of [atConsole, throughSts]) expect(await outcomeOf(signIn(site))).toMatch(expected)
  })

  const refusing = (...answer: Answer): Script => ({ exchange: () => answer })
  const ofScope = (scope: string): Script => ({ claims: (scopes) => ({ policy: scopes.includes(scope) ? 'readwrite' : undefined }) })
  test.each<[string, Script, RegExp]>([
    ['the claim in the scope minio', ofScope('minio'), OK],
    [
      'the claim in another scope',
      ofScope('storage'),
      /SCOPES \(requested: openid, profile, minio; also offered: offline_access, storage\)/,
    ],
    ['a refused scope', { callback: { code: undefined, error: 'invalid_scope' } }, /Allow the scopes openid, profile, minio .* SCOPES/],
    ['a user without access', { callback: { code: undefined, error: 'access_denied' } }, /access_denied.*give you access/],
    ['a disabled flow', { callback: { error: 'unauthorized_client' } }, /authorization code flow, with the redirect URI .*oauth_callback/],
    ['another state', { callback: { state: 'other' } }, /state belongs to another sign-in; sign in again/],
    ['the response of another issuer', { callback: { iss: 'https://other.example' } }, /names the issuer 'https:\/\/other.example'/],
    ['another nonce', { claims: { nonce: 'other' } }, /nonce; sign in again/],
    ['no nonce', { claims: { nonce: undefined } }, /copy the nonce into the token/],
    ['a wrong secret', refusing(401, { error: 'invalid_client' }), /invalid_client.*Check CLIENT_ID and CLIENT_SECRET/],
    ['an unknown client', refusing(404, { error: 'Record not found' }), /Record not found.*Check CLIENT_ID/],
    ['an old code', refusing(400, { error: 'invalid_grant' }), /expired or was used before, so sign in again/],
    ["a proxy's error page", refusing(502, '<html>', 'text/html'), /status 502.*check the provider's log/],
    ['plain OAuth', refusing(200, { access_token: 'opaque' }), /no ID token; enable OpenID Connect/],
  ])('at the console, %s', async (_name, script, expected) => {
    use(script)
    expect(await outcomeOf(atConsole(site))).toMatch(expected)
  })

  test.each<[string, typeof atConsole | typeof throughSts, Script['claims'], boolean]>([
    ["a program's token without the claim", throughSts, { policy: undefined }, true],
    ['a token with withheld groups', atConsole, { policy: undefined, _claim_names: { policy: 'src1' } }, true],
    ['a denied sign-in', atConsole, { policy: 'readwrite,closed' }, true],
    ['a denied sign-in that has lost a policy', atConsole, { policy: 'closed' }, false],
    ["a program's token with an empty claim", throughSts, { policy: [] }, false],
    ['a sign-in at the console without the claim', atConsole, { policy: undefined }, false],
  ])("after %s, the user's other sessions work: %#", async (_name, signIn, claims, isKept) => {
    use({})
    const session = await atConsole(site)
    use({ claims })
    await expect(signIn(site)).rejects.toThrow()
    expect((await session('s3/keys')).ok).toBe(isKept)
  })

  test('policies see hundreds of long groups, which the session token does not carry', async () => {
    const groups = Array.from({ length: 400 }, (_, n) => `CN=Department ${n},OU=Security Groups,OU=Headquarters,DC=corp,DC=example,DC=com`)
    const Condition = { 'ForAnyValue:StringEquals': { 'jwt:groups': groups.at(-1) } }
    await addPolicy('fence', { Effect: 'Deny', Action: 's3:PutObject', Resource: 'arn:aws:s3:::files/fenced', Condition })
    const signInWith = (some: string[]) => {
      use({ claims: { sub: 'many', policy: 'readwrite,fence', groups: some } })
      return throughSts(site)
    }
    const put = (s3: S3, Key: string) =>
      s3.putObject({ Bucket: 'files', Key, Body: '' }).then(
        () => 'ok',
        ({ name }: Error) => name,
      )
    const first = await signInWith(groups)
    await signInWith(groups.toReversed())
    expect([await put(first, 'open'), await put(first, 'fenced')]).toEqual(['ok', 'AccessDenied'])
    const second = await signInWith(groups.slice(0, -1))
    expect([await put(first, 'fenced'), await put(second, 'fenced')]).toEqual(['ExpiredToken', 'ok'])
  })

  test("a Deny for long sessions shortens the console's session", async () => {
    const Condition = { NumericGreaterThan: { 'sts:DurationSeconds': '1800' } }
    await addPolicy('brief', { Effect: 'Deny', Action: 'sts:AssumeRoleWithWebIdentity', Condition })
    use({ claims: { policy: 'readwrite,brief' } })
    const call = await atConsole(site)
    const link = (seconds: number) => call(`browse/buckets/link?bucket=files&key=a&method=GET&seconds=${seconds}`, { method: 'POST' })
    expect([(await link(1500)).ok, await (await link(1900)).text()]).toEqual([true, expect.stringContaining('ends with this session')])
  })

  test("a RoleArn of AWS's form is a placeholder, unless IAM knows the role", async () => {
    use({})
    const RoleArn = 'arn:aws:iam::123456789012:role/web'
    expect(await outcomeOf(throughSts(site, { RoleArn }))).toBe('ok')
    const trust = { Statement: { Effect: 'Allow', Principal: { AWS: '*' }, Action: 'sts:AssumeRole' } }
    await using rados = await site.cluster.connect()
    const store = await openStore(rados.env, rados)
    await store.roles.create({ name: 'known', trust: JSON.stringify(trust) }).finally(() => store.stop())
    const known = { RoleArn: 'arn:aws:iam:::role/known' }
    expect(await outcomeOf(throughSts(site, known))).toMatch(/register it with 'sepiola oidc-provider create'/)
    use({ header: { kid: 'other' } })
    expect(await outcomeOf(throughSts(site, known))).toBe(await outcomeOf(throughSts(site, { RoleArn })))
  })

  test.each([
    [10, true],
    [5000, false],
  ])('signing out leads to the provider, after a token with a name of %i characters', async (length, hasHint) => {
    use({ claims: { name: 'n'.repeat(length) } })
    const call = await atConsole(site)
    const { url = '' } = (await (await call('session', { method: 'DELETE' })).json()) as SignedOut
    expect(url).toContain(`${SIGN_OUT}&client_id=${site.provider.clientId}`)
    expect([new URL(url).searchParams.has('id_token_hint'), (await call('s3/keys')).status]).toEqual([hasHint, 401])
  })
})

interface Setup {
  readonly script?: Script
  readonly settings?: (provider: ScriptedProvider) => Partial<OpenIdProvider>
  /** The fault does not concern STS. */
  readonly isOfConsole?: boolean
}
const closedPort = await unusedPort()
const unknownClient: Answer = [404, { error: 'Record not found' }]
const onlyMethod = (method: string, exchange: Script['exchange']): Setup => ({
  script: { discovery: { token_endpoint_auth_methods_supported: [method] }, exchange },
})
const withUserInfo = (answer: Answer): Setup => ({ script: { answers: { '/userinfo': answer } }, settings: () => ({ usesUserInfo: true }) })
const jwtOf = (claims: object): string =>
  [{ alg: 'RS256' }, claims, {}].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
/** A provider that discards a code after a refused request. */
function burning(): Script['exchange'] {
  const burnt = new Set<string | null>()
  return (basic, form) => {
    if (basic) burnt.add(form.get('code'))
    return basic ? [401, { error: 'invalid_client' }] : burnt.has(form.get('code')) ? [400, { error: 'invalid_grant' }] : undefined
  }
}

const setups: [string, Setup, RegExp][] = [
  ["the issuer's URL as CONFIG_URL", { settings: ({ issuer }) => ({ configUrl: `${issuer}/` }) }, OK],
  ['a wrong CONFIG_URL', { settings: ({ issuer }) => ({ configUrl: `${issuer}/auth${WELL_KNOWN}` }) }, /status 404; set CONFIG_URL/],
  ['a redirect to a login page', { script: { answers: { [WELL_KNOWN]: [302, '', 'text/html'] } } }, /status 302.*without a redirect/],
  ['no connection', { settings: () => ({ configUrl: `http://127.0.0.1:${closedPort}${WELL_KNOWN}` }) }, /ECONNREFUSED.*HTTPS_PROXY.*CAs/],
  [
    "Entra's document for all tenants",
    { script: { discovery: { issuer: 'https://login.example/{tenantid}/v2.0' } } },
    /use your tenant's URL/,
  ],
  [
    "Google's issuer without its scheme",
    { script: { discovery: { issuer: 'https://accounts.google.com' }, claims: { iss: 'accounts.google.com' } } },
    OK,
  ],
  ['no signing keys', { script: { answers: { '/keys': [200, {}] } } }, /give the provider a signing key/],
  [
    'a script as the sign-in page',
    { script: { discovery: { authorization_endpoint: 'javascript:1' } }, isOfConsole: true },
    /no valid authorization_endpoint/,
  ],
  ['a secret only in the body', onlyMethod('client_secret_post', burning()), OK],
  [
    'a secret only in an escaped header',
    onlyMethod('client_secret_basic', (basic) => (basic?.endsWith(':se%2Bcr%2Fet%3D') ? undefined : unknownClient)),
    OK,
  ],
  [
    'a header that is not decoded',
    onlyMethod('client_secret_basic', (basic) => (/^[\w-]+:se\+cr\/et=$/.test(basic ?? '') ? undefined : unknownClient)),
    OK,
  ],
  [
    'a secret in the body, unannounced',
    { script: { exchange: (_basic, form) => (form.get('client_secret') === SECRET ? undefined : unknownClient) } },
    OK,
  ],
  [
    'a missing secret',
    { script: { exchange: () => [401, { error: 'invalid_client' }] }, settings: () => ({ clientSecret: undefined }), isOfConsole: true },
    /set CLIENT_SECRET/,
  ],
  ['signed UserInfo', withUserInfo([200, jwtOf({ sub: 'ada' }), 'application/jwt']), OK],
  ['refused UserInfo', withUserInfo([403, {}]), /status 403 .*scope 'openid', or turn CLAIM_USERINFO off/],
  ["another user's UserInfo", withUserInfo([200, { sub: 'eve' }]), /belongs to another user/],
  ["a role's missing policy", { settings: () => ({ rolePolicies: ['typo'] }) }, /'typo', which does not exist. Create it/],
  [
    'a nested claim',
    {
      script: { claims: { realm_access: { roles: ['readonly'] } } },
      settings: () => ({ rolePolicies: undefined, claimName: 'realm_access.roles' }),
    },
    OK,
  ],
  [
    'a claim with dots',
    {
      script: { claims: { 'https://a.example/p': 'readonly' } },
      settings: () => ({ rolePolicies: undefined, claimName: 'https://a.example/p' }),
    },
    OK,
  ],
]

/** A server caches what a provider publishes, so each setup has its own provider. A server takes 16, and only one of them with a claim. */
describe.each([0, 1])("a provider's setup, part %i", (part) => {
  const rows = setups.filter((_, n) => n % 2 === part)
  const started = new Map<string, { provider: ScriptedProvider; settings: OpenIdProvider }>()
  let cluster: Cluster

  beforeAll(async () => {
    for (const [name, { script = {}, settings }] of [...rows, ['burning', { script: { exchange: burning() } }] as const] as [
      string,
      Setup,
    ][]) {
      const provider = Object.assign(providers.use(await ScriptedProvider.start()), { script })
      started.set(name, { provider, settings: { ...settingsOf(provider), rolePolicies: ['readonly'], ...settings?.(provider) } })
    }
    cluster = await startCluster([...started.values()].map(({ settings }) => settings))
  })
  afterAll(() => cluster?.stop())
  const siteOf = (name: string) => ({ cluster, ...(started.get(name) as NonNullable<ReturnType<typeof started.get>>) })

  test.each(rows)('%s', async (name, { isOfConsole }, expected) => {
    const site = siteOf(name)
    expect(await outcomeOf(atConsole(site))).toMatch(expected)
    expect(await outcomeOf(throughSts(site, { RoleArn: roleArnOf(site.settings) }))).toMatch(isOfConsole ? OK : expected)
  })

  test('the way to send the secret is remembered, and a token without its RoleArn is told that ARN', async () => {
    const site = siteOf('burning')
    expect([await outcomeOf(atConsole(site)), await outcomeOf(atConsole(site))]).toEqual([expect.stringContaining('sign in again'), 'ok'])
    expect(await outcomeOf(throughSts(site))).toContain(`Set RoleArn to ${roleArnOf(site.settings)}`)
  })
})
