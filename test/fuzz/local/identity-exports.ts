// The exports of MinIO and radosgw that `sepiola migrate --users` reads. JSON is mutated before it is packed, so that the checksum holds.
import { readIdentities } from '../../../src/migrate/mod.ts'
import { minioExport, minioTables, radosgwListings, radosgwUser, textsOf } from '../../support/identity-exports.ts'
import { accepts } from '../engine/defects.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateJson } from '../mutate/json.ts'

export const target: Target<Uint8Array> = () => {
  const texts = textsOf(minioTables)
  const valid = [minioExport(texts), Buffer.from(JSON.stringify(radosgwUser).repeat(2))]
  return {
    generate(draw) {
      const [name, table] = draw.pick(Object.entries(minioTables))
      return draw.oneOf(
        () => minioExport({ ...texts, [name]: mutateJson(draw, table) }),
        () => Buffer.from(mutateJson(draw, draw.pick([radosgwUser, radosgwUser, ...radosgwListings]))),
        () => mutateBytes(draw, draw.pick(valid)),
      )
    },
    send: (input) => accepts(() => readIdentities(input)),
    probe: async () => valid.map(readIdentities),
  }
}
