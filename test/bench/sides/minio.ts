// MinIO on one drive, without its console, update checks and telemetry.
import type { Contender, Server } from './side.ts'
import { findProgram, SingleServer, versionOf } from './single-server.ts'

export function minio(): Contender<Server> {
  const program = findProgram('minio-server', 'minio')
  return {
    name: 'minio',
    start: (setup) =>
      SingleServer.start(
        'minio',
        (server) =>
          server.spawn(program, ['server', 'data', '--address', server.address], {
            ...{ MINIO_ROOT_USER: server.s3.accessKeyId, MINIO_ROOT_PASSWORD: server.s3.secretAccessKey },
            ...{ MINIO_BROWSER: 'off', MINIO_UPDATE: 'off', MINIO_CALLHOME_ENABLE: 'off' },
          }),
        setup,
      ),
    prepare: async () =>
      `MinIO ${versionOf(program, '--version', /\d{4}-\d\d-\d\d/)} syncs the data and the metadata of a large PUT, but not its renames.`,
  }
}
