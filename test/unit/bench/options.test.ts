import { expect, test } from 'vitest'
import { HELP, readOptions } from '../../bench/options.ts'

const read = (line: string) => readOptions(line.split(' '))
const wanted = (line: string): string[] => [...read(line).wanted]

test('single servers as peers select the table of servers, and Ceph that of clusters', () => {
  expect(read('--peer garage,minio --peer seaweedfs')).toMatchObject({ isServer: true, peers: ['minio', 'garage', 'seaweedfs'] })
  expect(read('--server')).toMatchObject({ isServer: true, peers: [] })
  expect(read('--peer ceph')).toMatchObject({ isServer: false, peers: ['ceph'], ceph: undefined })
})

test('objects are left in a running Ceph only on request', () => {
  expect(read('--peer ceph --peer-conf a.conf')).toMatchObject({ ceph: { conf: 'a.conf' }, keepSmall: false })
  expect(read('--peer ceph --peer-conf a.conf --keep-small').keepSmall).toBe(true)
})

test('scenarios are selected and skipped by name or prefix', () => {
  expect(wanted('--server --only s3-1m --only memory --skip memory-later --skip s3-1m-get')).toEqual([
    's3-1m-put',
    's3-1m-get-first',
    'memory-idle',
    'memory-peak',
    'memory-after',
  ])
  expect(wanted('--only start')).toEqual(['start'])
})

test('a size selects the default scenarios of that size', () => {
  expect(wanted('--only 4m,8m --skip rados,stock')).toEqual(['rbd-4m-write', 'rbd-4m-read', 's3-8m-put', 's3-8m-get-first', 's3-8m-get'])
})

test('a scenario on a new server brings its warm counterpart', () => {
  expect(wanted('--server --only cold-get')).toEqual(['cold-get', 's3-4k-get'])
})

test('scenarios that one side skips remain for the others', () => {
  const options = read('--peer minio --skip minio:cold,start --skip minio:s3-4k-list')
  expect([...options.skipped]).toEqual([['minio', ['cold-put', 'cold-get', 'start', 's3-4k-list']]])
  expect(options.wanted).toEqual(read('--peer minio').wanted)
})

test('releases and commands add sides to the previous release', () => {
  const options = read('--release 18c0c630 --side one=A=$PORT --side two=b')
  expect(options).toMatchObject({ isServer: true, hasPrevious: true, releases: ['18c0c630'], peers: [] })
  expect(Object.fromEntries(options.customSides)).toEqual({ one: 'A=$PORT', two: 'b' })
})

test('memory under load brings the default loads if none is selected', () => {
  expect(wanted('--server --only memory-idle')).toEqual(['memory-idle'])
  expect(wanted('--server --only memory-peak --skip s3-4k,get')).toEqual(['memory-peak', 's3-1m-put', 's3-8m-put'])
})

test('the everyday table has its own rows, and its peak memory refers to the selected loads or to all', () => {
  expect(wanted('--everyday --only https-get,memory')).toEqual(['https-get-1', 'https-get-16', 'memory-resident'])
  expect(wanted('--everyday --only memory').sort()).toEqual(wanted('--everyday --skip gc').sort())
})

test('arguments and variables are passed to Sepiola', () => {
  expect(read('--sepiola-arg=--osds --sepiola-arg=2 --sepiola-env A=b=c').sepiola).toEqual({ args: ['--osds', '2'], env: { A: 'b=c' } })
})

test.each([
  ['--peer swift', 'invalid --peer swift'],
  ['--peer ceph,minio', 'cannot be used with'],
  ['--peer garage --everyday', 'cannot be used with'],
  ['--peer ceph --server', 'cannot be used with'],
  ['--peer ceph --peer-pids pids', 'applies to a running Ceph'],
  ['--peer minio --peer-conf a.conf', 'applies to a running Ceph'],
  ['--server --only rados', "no scenario 'rados'"],
  ['--server --skip s3', 'omits every load'],
  ['--only start --skip start', 'omits every selected scenario'],
  ['--release main', 'invalid --release main'],
  ['--side a', 'expected NAME=COMMAND'],
  ['--side a:b=c', 'invalid --side name'],
  ['--side a=b --side a=c', 'is taken'],
  ['--side minio=a', 'is taken'],
  ['--side a=b --peer ceph', 'cannot be used with'],
  ['--skip ceph:nothing', "no scenario 'nothing'"],
  ['--keys 999', 'invalid --keys 999'],
  ['--sepiola-env A', 'expected NAME=VALUE'],
])('%s is refused', (line, message) => {
  expect(() => read(line)).toThrow(message)
})

test('the help names only options that exist, and their real defaults', () => {
  const flags = [...HELP.matchAll(/^ {2}(--[a-z0-9-]+)/gm)].map(([, flag]) => flag)
  for (const flag of flags) expect(() => read(`${flag}=1 --last`)).not.toThrow(`Unknown option '${flag}'`)
  const [server, cluster] = [read('--server'), readOptions([])]
  for (const name of ['seconds', 'keys'] as const)
    expect(HELP).toContain(`(default: ${server[name]} for servers, ${cluster[name]} for clusters)`)
  for (const name of ['rounds', 'largeKeys', 'warmUpSeconds'] as const) expect(HELP).toContain(`(default: ${server[name]})`)
})
