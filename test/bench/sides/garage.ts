// Garage as one node with LMDB, without compression, and with syncing enabled.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unusedPort } from '../../support/ports.ts'
import type { Contender, Server } from './side.ts'
import { findProgram, HOST, SingleServer } from './single-server.ts'

const toml = (settings: object): string[] => Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}`)

function configuration({ dir, address, s3 }: SingleServer, rpcAddress: string): string {
  const node = {
    ...{ metadata_dir: join(dir, 'metadata'), data_dir: join(dir, 'data'), db_engine: 'lmdb', replication_factor: 1 },
    ...{ metadata_fsync: true, data_fsync: true, compression_level: 'none' },
    ...{ rpc_bind_addr: rpcAddress, rpc_public_addr: rpcAddress, rpc_secret: randomBytes(32).toString('hex') },
  }
  return [...toml(node), '[s3_api]', ...toml({ s3_region: s3.region, api_bind_addr: address }), ''].join('\n')
}

export function garage(): Contender<Server> {
  const program = findProgram('garage', 'garage')
  const launch = async (server: SingleServer): Promise<void> => {
    const file = join(server.dir, 'garage.toml')
    writeFileSync(file, configuration(server, `${HOST}:${await unusedPort()}`))
    // By default it logs every request.
    server.spawn(program, ['-c', file, 'server'], { RUST_LOG: 'warn' })
    const admin = (...args: string[]): Promise<string> => server.admin(program, ['-c', file, ...args])
    const { accessKeyId, secretAccessKey } = server.s3
    await server.retry(() => admin('status'))
    const [node = ''] = (await admin('node', 'id', '--quiet')).split('@')
    await admin('layout', 'assign', '--zone', 'bench', '--capacity', '100G', node)
    await admin('layout', 'apply', '--version', '1')
    await admin('key', 'import', '--yes', accessKeyId, secretAccessKey)
    await admin('key', 'allow', '--create-bucket', accessKeyId)
  }
  return {
    name: 'garage',
    start: () => SingleServer.start('garage', launch),
    prepare: async () => 'Garage is configured to sync its data and metadata.',
  }
}
