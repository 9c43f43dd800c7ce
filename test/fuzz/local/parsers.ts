// Parsers of short texts: capabilities, keyrings, ceph.conf, options, names and join tokens.

import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { join } from 'node:path'
import { MgrCaps, reviewMgrCaps } from '../../../src/base/caps/mgr.ts'
import { UsageError } from '../../../src/base/errors.ts'
import {
  mdsAccess,
  Options,
  OsdCaps,
  parseConf,
  parseEntity,
  parseJsonFile,
  parseMonHosts,
  parseNetwork,
  parsePgId,
  reviewMdsCaps,
  reviewOsdCaps,
  textOf,
} from '../../../src/base/mod.ts'
import { parseAuthorizedKeys } from '../../../src/cephfs/sftp/keys.ts'
import { type NoFlags, parseCommandLine } from '../../../src/cli/common/declaration.ts'
import { findWithOwnFlags } from '../../../src/cli/common/tool.ts'
import { parseHostVariable } from '../../../src/cli/mc/aliases.ts'
import { parseServerArguments } from '../../../src/cli/server/arguments.ts'
import { serverSettings } from '../../../src/cli/server/settings.ts'
import { parseVariableFile } from '../../../src/cli/server/variables.ts'
import { serviceArguments } from '../../../src/cli/service/arguments.ts'
import { serviceTool } from '../../../src/cli/service/run.ts'
import { parseMonList } from '../../../src/datadir/ceph-conf/addresses.ts'
import { parseConfFile } from '../../../src/datadir/ceph-conf/syntax.ts'
import { mayRun, parseMonCaps, reviewMonCaps } from '../../../src/mon/core/auth/caps.ts'
import { formatToken, parseToken } from '../../../src/mon/core/machines/token-text.ts'
import { cephKeyOf, formatKey, formatKeyring, parseKeyring } from '../../../src/msg/mod.ts'
import { parseImageSpec, parsePskFile } from '../../../src/rbd/mod.ts'
import { checkWebhooks } from '../../../src/rgw/workers/events/webhooks.ts'
import { parseTraceparent } from '../../../src/trace/traceparent.ts'
import { accepts, checkText } from '../engine/defects.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateText } from '../mutate/text.ts'

/** A parser refuses by returning false or undefined, or by throwing a SepiolaError. */
type Parser = readonly [parse: (text: string) => unknown, ...samples: string[]]

function textTarget(parsers: Record<string, Parser>): Target<{ parser: string; text: string }> {
  const words = Object.values(parsers).flatMap(([, ...samples]) => samples.flatMap((sample) => sample.split(/\s+/)))
  async function send({ parser, text }: { parser: string; text: string }): Promise<boolean> {
    let result: unknown
    return (await accepts(() => (result = parsers[parser]![0](text)))) && Boolean(result)
  }
  return () => ({
    send,
    generate(draw) {
      const [parser, [, ...samples]] = draw.pick(Object.entries(parsers))
      return { parser, text: mutateText(draw, draw.pick(samples), { words, max: 100_000 }) }
    },
    async probe() {
      for (const [parser, [, ...samples]] of Object.entries(parsers)) for (const text of samples) assert(await send({ parser, text }), text)
    },
  })
}

const host = '10.0.0.1'
export const capabilities = textTarget({
  mon: [
    (text) => {
      const caps = parseMonCaps(text)
      if (caps) mayRun(caps, { prefix: 'osd pool create', permission: 'rw' }, { host, args: { pool: `${'t'.repeat(2000)}!`, size: 3 } })
      return reviewMonCaps(text).problem === undefined
    },
    'allow rwx network 10.0.0.0/8, profile rbd; allow service osd r, allow r fsname=a',
    'allow command "osd pool create" with pool regex "(t+|u{1,9})[0-9]*" size=3 name prefix a',
  ],
  osd: [
    (text) => {
      new OsdCaps(text).allows({
        pool: 'a',
        namespace: 'b',
        object: 'c',
        read: true,
        write: true,
        host,
        applications: { cephfs: '{"data":"a"}' },
      })
      return reviewOsdCaps(text).problem === undefined
    },
    'allow rwx pool=a namespace=b* object_prefix c network ::1/128, profile rbd pool=a',
    "allow class-read object_prefix 'a', allow rw tag cephfs data=a; allow class lock get_info",
  ],
  mgr: [
    (text) => {
      new MgrCaps(text).allows({ prefix: 'rbd task list', permission: 'r', module: 'rbd_support', host, args: { pool: 'a' } })
      return reviewMgrCaps(text).problem === undefined
    },
    'profile rbd pool=a namespace regex "b+" network 10.0.0.0/8, allow module volumes with vol_name prefix a rw; allow service pg r',
    'allow command "rbd task list" with pool=a, allow rwx',
  ],
  mds: [
    (text) => {
      mdsAccess(text, 'a', host)?.mayEver(1, { path: ['a', 'b'], uid: 1, gid: 1, mode: 0o644 })
      return reviewMdsCaps(text).problem === undefined
    },
    'allow rwps fsname=a path=/a/b uid=1 gids=1,2 network 10.0.0.0/8, allow r path="/c" root_squash',
  ],
})

/** These parsers are documented to refuse with a TypeError. */
function unlessRefused(parse: () => unknown): unknown {
  try {
    return parse()
  } catch (error) {
    checkText('a refusal', (error as Error).message)
    return undefined
  }
}

const KEY = new Uint8Array(16).fill(7)
export const settings = textTarget({
  keyring: [
    (text) => formatKeyring(parseKeyring(text)),
    `# keys\n[client.a]\n\tkey = ${formatKey(KEY)}\n\tcaps mon = "allow r"\n[osd.0]\r\nkey=${formatKey(cephKeyOf(KEY))}\nauid = 0\n`,
  ],
  conf: [(text) => parseConf(text).size, '\ufeff[global]\n mon host = [v2:10.0.0.1:3300] ; a\r\n[ client.a ]\nosd-max-backfills="2" # b\n'],
  cephConf: [(text) => parseConfFile(text).sections.size, '[global]\nmon host = a,\\\n b ; c\n[client.a]\nkey = "x\\#" # d\n'],
  monList: [(text) => parseMonList(text), '[v2:10.0.0.1:3300/0,v1:[::1]:6789/0] mon-b;::1,v2:c:1'],
  option: [
    (text) => unlessRefused(() => new Options(Object.fromEntries([text.split('=')]))),
    'osd_max_backfills=2',
    'rgw_max_put_size_bytes=1024',
    'mon_allow_pool_delete=true',
  ],
  monHosts: [(text) => unlessRefused(() => parseMonHosts([text])), '10.0.0.1:6789', '[::1]:3300'],
  mcHost: [(text) => parseHostVariable('MC_HOST_a', text), 'https://user:p@ss/word:token@[::1]:9000/', 'http://minio'],
  network: [parseNetwork, '10.0.0.0/8', 'fe00::1:2/64'],
  entity: [parseEntity, 'client.a.b', 'osd.12'],
  pg: [parsePgId, '1.2f'],
  image: [parseImageSpec, 'pool/namespace/image@snapshot'],
  preSharedKeys: [parsePskFile, `someone:${'0a'.repeat(16)}\n`],
  traceparent: [parseTraceparent, `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`],
  authorizedKeys: [
    (text) => parseAuthorizedKeys(text, 'keys').length,
    `# keys\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)} someone\n`,
  ],
  jsonFile: [(text) => parseJsonFile(text, 'the file'), '{ "a": [1, -2.5e3, "b\\n\\u00e9", null],\r\n "c": { "d": true } }'],
  textFile: [(text) => textOf(Buffer.from(text, 'latin1')), '\xff\xfea\0=\x001\0', '\xef\xbb\xbfa = 1\r'],
})

/** A mutated token gets a correct checksum as a rule. */
export const joinTokens: Target<string> = () => {
  const valid = formatToken({
    id: '0a0b',
    key: KEY,
    expiresMs: 4e12,
    cluster: '01020304',
    pin: 'ab'.repeat(32),
    monHosts: ['10.0.0.1:6789'],
  })
  const prefix = 'sepiola1-'
  return {
    generate(draw) {
      if (draw.chance(0.2)) return mutateText(draw, valid)
      const body = mutateBytes(draw, Buffer.from(valid.slice(prefix.length), 'base64url').subarray(0, -4))
      return prefix + Buffer.concat([body, hash('sha256', body, 'buffer').subarray(0, 4)]).toString('base64url')
    },
    send: (text) => accepts(() => parseToken(text)),
    probe: () => parseToken(valid),
  }
}

/** Makes a usage error count as a refusal. */
const orUsage =
  (parse: (text: string) => unknown) =>
  (text: string): unknown => {
    try {
      return parse(text)
    } catch (error) {
      if (error instanceof UsageError) return false
      throw error
    }
  }
const serverWith = (environment: Record<string, string>) => {
  const { options } = serverSettings(parseServerArguments([join(import.meta.dirname, 'absent')]), environment)
  checkWebhooks(options.s3Webhooks ?? [])
  return options
}
export const serverInput = textTarget({
  flags: [
    orUsage((text) => parseServerArguments(text.split(' '))),
    '/data -address=:9000 --console-address [::1]:1 -S certs --s3-any-credentials',
  ],
  service: [
    orUsage((text) => {
      const { command, args } = findWithOwnFlags(serviceTool, text.split(' '))
      return serviceArguments(parseCommandLine<NoFlags>(command, args), { dir: 'data', mon: undefined })
    }),
    'install --user a --unit b.c --manager launchd --wait 5 --variables f -- server /data --option a=b -S certs',
  ],
  variables: [orUsage((text) => parseVariableFile(text, 'file')), '# a comment\nexport A="b c"\nD=e#f\n'],
  address: [orUsage((MINIO_ADDRESS) => serverWith({ MINIO_ADDRESS })), ':9000', '[::1]:9000', 'localhost:0'],
  buckets: [orUsage((MINIO_DEFAULT_BUCKETS) => serverWith({ MINIO_DEFAULT_BUCKETS })), 'one,two:public;three:none'],
  webhook: [
    orUsage((text) => {
      const [id, endpoint = ''] = text.split(' ')
      return serverWith({ [`MINIO_NOTIFY_WEBHOOK_ENABLE_${id}`]: 'on', [`MINIO_NOTIFY_WEBHOOK_ENDPOINT_${id}`]: endpoint })
    }),
    'PRIMARY http://app:8000/events?a=b',
  ],
})
