// Runs Caddy, nginx and Traefik on loopback with the configurations that the manual prints. Only names, ports and paths are replaced:
// example.com becomes localhost.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { Agent, type RequestOptions, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import { makeCertificates } from './certificates.ts'
import { exited, root, spawn } from './program.ts'
import type { RunningServer } from './server.ts'

export const proxyNames = ['caddy', 'nginx', 'traefik'] as const
export type ProxyName = (typeof proxyNames)[number]

/** The public side of a server. */
export interface Site {
  readonly port: number
  readonly hasPrefixes: boolean
}
export const urlsOf = ({ port, hasPrefixes }: Site) => ({
  MINIO_SERVER_URL: hasPrefixes ? `https://localhost:${port}/s3` : `https://s3.localhost:${port}`,
  MINIO_BROWSER_REDIRECT_URL: hasPrefixes ? `https://localhost:${port}/dashboard/` : `https://dashboard.localhost:${port}/`,
})

/** The address of the clients, which differs from the proxy's. */
export const CLIENT_ADDRESS = '127.0.0.7'
export const clientAgent = (): Agent =>
  new Agent({
    rejectUnauthorized: false,
    localAddress: CLIENT_ADDRESS,
    lookup: (_name, { all }, done) => (all ? done(null, [{ address: '127.0.0.1', family: 4 }]) : done(null, '127.0.0.1', 4)),
  })

export async function askProxy(url: string, options: RequestOptions = {}, sent?: string) {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    request(url, { ...options, agent: clientAgent() }, resolve)
      .on('error', reject)
      .end(sent),
  )
  const body = await buffer(response)
  return { status: response.statusCode, headers: response.headers, body, text: body.toString() }
}

/** Returns the configurations for two host names, followed by those for path prefixes. */
const blocksOf = (language: string): string[] =>
  ['docs/operations/proxy.md', 'docs/reference/proxies.md']
    .map((page) => readFileSync(join(root, page), 'utf8'))
    .join('')
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('```')))

/** Returns a proxy's files, the first of which is its main configuration, and its flags. */
function configurationOf(name: ProxyName, { port, hasPrefixes }: Site, folder: string): [files: Record<string, string>, flags: string] {
  if (name === 'caddy') {
    const local = ['admin off', 'local_certs', 'skip_install_trust', 'auto_https disable_redirects', 'default_bind 127.0.0.1']
    return [{ Caddyfile: `{\n${local.join('\n')}\nhttps_port ${port}\n}\n${blocksOf('caddyfile')[Number(hasPrefixes)]}` }, 'run --config']
  }
  if (name === 'traefik') {
    const [fixed = '', ...routes] = blocksOf('yaml')
    const main = `${fixed.replace(':443', `127.0.0.1:${port}`)}global: { checkNewVersion: false, sendAnonymousUsage: false }`
    return [{ 'traefik.yaml': main, 'sepiola.yaml': routes[Number(hasPrefixes)] ?? '' }, '--configFile']
  }
  const [whole = '', prefixed] = blocksOf('nginx')
  const http = (hasPrefixes ? whole.slice(0, whole.indexOf('server {')) + prefixed : whole).replaceAll('443', `127.0.0.1:${port}`)
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${folder}/${kind};`).join('')
  const main = `daemon off; master_process off; user root; pid ${folder}/pid; events {} http { access_log off; ${paths}\n${http} }`
  const { cert, key } = makeCertificates('proxy', ['localhost'])
  return [{ 'nginx.conf': main, 'localhost.crt': cert, 'localhost.key': key }, '-e stderr -c']
}

/** @param edit changes the manual's configuration. */
export async function startProxy(
  name: ProxyName,
  site: Site,
  server: RunningServer,
  edit = (text: string) => text,
): Promise<AsyncDisposable> {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-proxy-'))
  const [files, flags] = configurationOf(name, site, folder)
  for (const [file, text] of Object.entries(files)) {
    const placed = edit(text)
      .replaceAll('example.com', 'localhost')
      .replace(/\/etc\/(ssl|traefik)/g, folder)
    writeFileSync(
      join(folder, file),
      placed.replace(/:900([01])\b/g, (_, last) => `:${new URL(last === '0' ? server.API : server.WebUI).port}`),
    )
  }
  const env = { PATH: process.env['PATH'], HOME: folder }
  const child = spawn(name, [...flags.split(' '), join(folder, Object.keys(files)[0] ?? '')], { env })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(async () => {
    child.kill('SIGKILL')
    await exited(child)
    rmSync(folder, { recursive: true })
  })
  const { MINIO_SERVER_URL: s3, MINIO_BROWSER_REDIRECT_URL: page } = urlsOf(site)
  const statusOf = (url: string) =>
    askProxy(url).then(
      ({ status }) => status,
      (error) => `${error}\n${output}`,
    )
  for (const url of [`${s3}/minio/health/live`, page]) {
    for (let tries = 0; tries < 1200 && child.exitCode === null && (await statusOf(url)) !== 200; tries++) await sleep(50)
    expect(await statusOf(url)).toBe(200)
  }
  return cleanup.move()
}
