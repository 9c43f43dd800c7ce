// Rules for imports: modules form layers, and neither files nor folders import each other in a cycle. Type and dynamic imports count too.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { cyclesOf } from './sources/cycles.ts'
import { gatewayLayers, isShell, moduleOf, modules } from './sources/modules.ts'
import { blank, files, filesIn, type Import, importsOf, isLocal, lines, read, root, target } from './sources/reader.ts'

const allImports = files.flatMap(importsOf)
const local = allImports.filter(isLocal)
const outside = allImports.filter((i) => !isLocal(i))
const betweenModules = local.filter((i) => moduleOf(i.from) !== moduleOf(target(i)))
const inCore = (file: string): boolean => /^src\/\w+\/core\//.test(file)

/** The names of node:* modules that use no I/O, randomness or clock. Every file may import them. */
const pureNode: Readonly<Record<string, readonly string[]>> = {
  'node:crypto': [
    'hash',
    'createHash',
    'createHmac',
    'createSecretKey',
    'createCipheriv',
    'createDecipheriv',
    'createPublicKey',
    'verify',
    'JsonWebKey',
    'timingSafeEqual',
    'hkdfSync',
    'scryptSync',
    'Hash',
    'Hmac',
    'KeyObject',
  ],
  'node:zlib': ['crc32', 'createGunzip', 'inflateRawSync', 'constants', 'zstdCompressSync', 'zstdDecompressSync'],
  'node:path': ['posix'],
  'node:stream': ['Readable', 'Writable', 'Transform', 'addAbortSignal'],
  'node:stream/web': ['ReadableStream', 'WritableStream'],
  'node:events': ['EventEmitter', 'addAbortListener', 'setMaxListeners'],
  'node:readline': ['createInterface'],
  'node:url': ['fileURLToPath'],
  'node:util': ['inspect'],
  'node:buffer': ['Buffer', 'isUtf8'],
}

/** The files and folders that may import each package. */
const packages: Readonly<Record<string, readonly string[]>> = {
  level: ['src/env/node/level.ts'],
  'classic-level': ['src/env/node/'],
  'xxhash-wasm': ['src/base/checksums/xxhash-binary.ts'],
  protobufjs: ['src/mon/grpc/messages.ts'],
  '@opentelemetry/exporter-trace-otlp-proto': ['src/env/node/otlp.ts'],
  '@opentelemetry/resources': ['src/env/node/otlp.ts'],
  '@aws-sdk/credential-provider-http': ['src/s3/client/aws-profiles.ts'],
  '@aws-sdk/credential-provider-ini': ['src/s3/client/aws-profiles.ts'],
  '@aws-sdk/credential-provider-web-identity': ['src/s3/client/aws-profiles.ts'],
  '@smithy/core': ['src/s3/client/aws-profiles.ts'],
  '@smithy/credential-provider-imds': ['src/s3/client/aws-profiles.ts'],
  pino: ['src/env/node/'],
  vitest: ['src/entry/vitest.ts'],
  testcontainers: ['cluster/containers/'],
  '@grpc/grpc-js': ['src/mon/grpc/'],
  '@fastify/busboy': ['src/rgw/api/post/'],
  ssh2: ['src/cephfs/sftp/'],
  preact: ['dashboard/page/'],
  '@preact/signals': ['dashboard/page/'],
  mime: ['src/base/text/content-types.ts'],
  yaml: ['src/rgw/gateway/setup/document.ts'],
  re2js: ['src/base/caps/argument-rules.ts', 'src/rgw/workers/events/filter.ts'],
  chardet: ['dashboard/page/browse/'],
  uplot: ['dashboard/page/'],
  '@noble/hashes': ['dashboard/lab/runtime/', 'src/rgw/api/minio/derived-keys.ts'],
  '@noble/ciphers': ['dashboard/lab/runtime/'],
  buffer: ['dashboard/lab/runtime/'],
  events: ['dashboard/lab/runtime/'],
  'crc-32': ['dashboard/lab/runtime/'],
}

describe('the analysis', () => {
  test('blanks comments, strings and regular expressions, and keeps template expressions', () => {
    const source = ["a = '/*' // Date.now()", 'b = /[/"]Date.now/ + 1', `c = \`x Date.now() \${Date.now()}\``, '/* Date.now() */ d'].join(
      '\n',
    )
    const code = blank(source, true)
    expect(code.length).toBe(source.length)
    expect(code.match(/Date\.now/g)?.length).toBe(1)
    expect(code.trimEnd().endsWith('d')).toBe(true)
  })

  test('finds static, type and dynamic imports', () => {
    expect(importsOf('src/env/sim/world.ts').map((i) => i.specifier)).toContain('./scheduler.ts')
    expect(
      importsOf('cluster/dashboard/starter.ts')
        .filter((i) => i.typeOnly)
        .map(target),
    ).toContain('cluster/daemons/runner.ts')
    expect(
      importsOf('src/entry/dashboard.ts')
        .filter((i) => i.dynamic)
        .map(target),
    ).toContain('dashboard/mod.ts')
  })

  test('finds cycles', () => {
    const edges = (text: string) => text.split(' ').map(([from = '', to = '']) => [from, to] as const)
    expect(cyclesOf(edges('ab ac bd cd'))).toEqual([])
    expect(cyclesOf(edges('ab bc cd db ee'))).toEqual(['b -> c -> d -> b', 'e -> e'])
  })
})

describe('modules', () => {
  test('every imported file exists', () => {
    expect(lines(local.filter((i) => !existsSync(join(root, target(i)))).map((i) => `${i.from}: ${i.specifier}`))).toBe('')
  })

  test('every file belongs to a module, and a module depends only on modules that are listed before it', () => {
    expect(lines(files.filter((file) => !modules[moduleOf(file)]))).toBe('')
    const order = Object.keys(modules)
    const upward = Object.entries(modules).flatMap(([name, { imports }], position) =>
      imports.filter((other) => !order.slice(0, position).includes(other)).map((other) => `${name} depends on ${other}`),
    )
    expect(lines(upward)).toBe('')
  })

  test('a module imports only the modules that it depends on', () => {
    const problems = betweenModules.filter((i) => !modules[moduleOf(i.from)]?.imports.includes(moduleOf(target(i))))
    expect(lines(problems.map((i) => `${i.from} may not import ${target(i)}`))).toBe('')
  })

  test('a module is imported only through its public files, and each listed file is used', () => {
    const isPublic = (file: string): boolean => {
      const name = moduleOf(file)
      const publicFiles = modules[name]?.publicFiles ?? []
      return publicFiles === 'all' || ['mod.ts', ...publicFiles].includes(file.slice(name.length + 1))
    }
    expect(
      lines(
        betweenModules
          .filter((i) => !isPublic(target(i)))
          .map((i) => `${i.from}: ${target(i)} is not in the \`publicFiles\` of its module (sources/modules.ts)`),
      ),
    ).toBe('')
    const used = new Set(betweenModules.map(target))
    const listed = Object.entries(modules).flatMap(([name, { publicFiles = [] }]) =>
      publicFiles === 'all' ? [] : publicFiles.map((file) => `${name}/${file}`),
    )
    expect(listed.filter((file) => !used.has(file))).toEqual([])
  })

  test('only shells import the real environment, and only simulations import the simulated environment', () => {
    const problems = betweenModules.filter((i) => {
      const to = target(i)
      if (to.startsWith('src/env/sim/')) return !/^(cluster\/simulation|dashboard\/lab)\//.test(i.from)
      if (!to.startsWith('src/env/node/')) return false
      if (['cluster', 'src/cli', 'src/datadir', 'src/entry'].includes(moduleOf(i.from))) return false
      // librados loads it on demand when the caller passes no Env, and so does the node:vfs provider.
      if (i.from.startsWith('src/librados/')) return !i.dynamic
      if (i.from.startsWith('src/cephfs/node/vfs')) return !i.dynamic && !i.typeOnly
      return !(
        isShell(i.from) &&
        ['descriptors', 'certificate-renewal', 'socket-transfer', 'timers', 'ports', 'trust', 'http/proxies', 'http/routes'].some(
          (name) => to === `src/env/node/${name}.ts`,
        )
      )
    })
    expect(lines(problems.map((i) => `${i.from} may not import ${target(i)}`))).toBe('')
  })

  test("the simulated client of Ceph's protocol shares no encoding, map or messenger with the daemons", () => {
    const folder = 'test/sim/ceph-client'
    const allowed = (i: Import): boolean =>
      i.specifier === 'node:crypto' ||
      target(i).startsWith(`${folder}/`) ||
      /^src\/(base|crush|env)\/mod\.ts$/.test(target(i)) ||
      (target(i) === 'src/librados/mod.ts' && i.names.join() === 'RadosError')
    const problems = filesIn(folder)
      .flatMap(importsOf)
      .filter((i) => !allowed(i))
    expect(lines(problems.map((i) => `${i.from} may not import ${i.specifier}`))).toBe('')
  })

  test('a core folder is synchronous and uses no environment, messenger or store', () => {
    const problems = [
      ...local
        .filter(
          (i) =>
            inCore(i.from) && (target(i).startsWith('src/env/') || (['src/msg', 'src/store'].includes(moduleOf(target(i))) && !i.typeOnly)),
        )
        .map((i) => `${i.from} may not import ${i.specifier}`),
      ...files.filter(inCore).flatMap((file) => {
        const code = blank(read(file), true)
        return /\b(?:async|await)\b(?!\s*[:?])/.test(code) ? [`${file} waits: a transition is one synchronous step`] : []
      }),
    ]
    expect(lines(problems)).toBe('')
  })
})

describe('the gateway', () => {
  const partsOf = (file: string): string[] => file.split('/').slice(2)
  /** The files beside the layers only export. */
  const layerOf = (file: string): number =>
    partsOf(file).length === 1 ? gatewayLayers.length : gatewayLayers.indexOf(partsOf(file)[0] as string)
  const inside = local.filter((i) => moduleOf(i.from) === 'src/rgw' && moduleOf(target(i)) === 'src/rgw')

  test('every folder is a layer, and no layer imports a higher layer', () => {
    expect(lines(filesIn('src/rgw').filter((file) => layerOf(file) < 0))).toBe('')
    expect(lines(inside.filter((i) => layerOf(i.from) < layerOf(target(i))).map((i) => `${i.from} may not import ${target(i)}`))).toBe('')
  })

  test('the APIs, the command line and the dashboard change identities only through the service', () => {
    const fronts = files.filter((file) => /^(?:src\/rgw\/api|src\/cli|dashboard\/server)\//.test(file))
    const writes =
      /\b(?:users|roles|groups|policies|providers|accounts)\s*\.(?:create|update|modify|rm|remove\w*|add\w+|set\w+|rename)\(|\bsessions\.issue\(/
    const unguarded =
      /^(?:(?:create|modify|rename|remove)(?:User|Account)|changeCaps|changeOwnerQuota|(?:set|remove)Subuser|removeSwiftKey)$/
    const problems = [
      ...fronts
        .filter((file) => writes.test(file.endsWith('.tsx') ? read(file) : blank(read(file), true)))
        .map((file) => `${file} writes to the store`),
      ...fronts
        .flatMap(importsOf)
        .filter((i) => moduleOf(target(i)) === 'src/rgw')
        .flatMap((i) =>
          i.names
            .filter((name) => unguarded.test(name) || (name === 'asOperator' && i.from.startsWith('src/rgw/')))
            .map((name) => `${i.from} imports ${name}`),
        ),
    ]
    expect(lines(problems)).toBe('')
  })

  test("the APIs change a bucket's record only through the service", () => {
    const reads = ['find', 'get', 'resolve', 'forget', 'list', 'names']
    const store = blank(read('src/rgw/storage/buckets/buckets.ts'), true)
    const methods = [...store.matchAll(/^ {2}(?:async )?(\w+)\(/gm)].map((match) => match[1] as string)
    const writes = methods.filter((name) => name !== 'constructor' && !reads.includes(name))
    expect(writes).toEqual(expect.arrayContaining(['create', 'update', 'remove', 'setVersioning']))
    const write = new RegExp(`\\bbuckets\\s*\\.(?:${writes.join('|')})\\b|\\bpools\\.buckets\\b|\\bencodeBucket\\b`)
    expect(lines(filesIn('src/rgw/api').filter((file) => write.test(blank(read(file), true))))).toBe('')
  })

  test('the operations on objects and buckets return data, and leave the response to the API', () => {
    const operations = inside.filter((i) => /^src\/rgw\/service\/(?:objects|buckets)\//.test(i.from))
    const problems = operations.flatMap((i) =>
      i.names.filter((name) => /^(?:S3Response|Operation)$/.test(name)).map((name) => `${i.from} imports ${name}`),
    )
    expect(lines(problems)).toBe('')
  })

  test('no API imports another', () => {
    const apiOf = (file: string): string | undefined => (partsOf(file)[0] === 'api' ? partsOf(file)[1] : undefined)
    const problems = inside.filter((i) => apiOf(i.from) && apiOf(target(i)) && apiOf(i.from) !== apiOf(target(i)))
    expect(lines(problems.map((i) => `${i.from} may not import ${target(i)}`))).toBe('')
  })
})

test('only the S3 client signs requests, and only the gateway verifies them', () => {
  const signs = (file: string): boolean => /AWS4|\bsigningKey\b/.test(read(file))
  const verifies = (file: string): boolean => file.startsWith('src/rgw/')
  expect(files.filter((file) => signs(file) && !verifies(file)).sort()).toEqual(['src/s3/client/signer.ts', 'src/s3/signature.ts'])
})

describe('cycles', () => {
  test('no files import each other in a cycle', () => {
    const simulator = filesIn('test/sim', 'test/support').flatMap(importsOf).filter(isLocal)
    expect(lines(cyclesOf([...local, ...simulator].map((i) => [i.from, target(i)])))).toBe('')
  })

  test('no sibling folders import each other in a cycle', () => {
    const edges = local.flatMap((i) => {
      const [from, to] = [i.from.split('/'), target(i).split('/')]
      const depth = from.findIndex((part, n) => part !== to[n])
      // The layers order the top-level folders. A file beside a folder is not a sibling folder.
      if (depth < 1 || depth === from.length - 1 || depth === to.length - 1) return []
      return [[from.slice(0, depth + 1).join('/'), to.slice(0, depth + 1).join('/')] as const]
    })
    expect(lines(cyclesOf(edges))).toBe('')
  })
})

describe('Node and packages', () => {
  test('only shells use the I/O of node:* modules', () => {
    const problems = outside
      .filter((i) => i.specifier.startsWith('node:') && !i.typeOnly && !isShell(i.from))
      // This file only loads its library.
      .filter((i) => !(i.from === 'src/rgw/api/post/form.ts' && i.specifier === 'node:module'))
      .flatMap((i) =>
        i.names.filter((name) => !pureNode[i.specifier]?.includes(name)).map((name) => `${i.from} may not use ${name} of ${i.specifier}`),
      )
    expect(lines(problems)).toBe('')
  })

  test('each package is declared, and imported only where it belongs', () => {
    const manifest = JSON.parse(read('package.json')) as {
      dependencies: object
      devDependencies: object
      peerDependencies: object
    }
    const declared = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
    const problems = outside
      .filter((i) => !i.specifier.startsWith('node:'))
      .flatMap((i) => {
        const name = i.specifier
          .split('/')
          .slice(0, i.specifier.startsWith('@') ? 2 : 1)
          .join('/')
        const isBundled = (['ssh2', 'mime'].includes(name) || /^dashboard\/(page|lab)\//.test(i.from)) && name in manifest.devDependencies
        if (!declared.includes(name) && !isBundled) return [`${i.from}: ${name} is not a dependency of package.json`]
        return packages[name]?.some((prefix) => i.from.startsWith(prefix)) ? [] : [`${i.from} may not import the package ${name}`]
      })
    expect(lines(problems)).toBe('')
    expect(declared.filter((name) => !packages[name] && !name.startsWith('@types/'))).toEqual([])
  })
})
