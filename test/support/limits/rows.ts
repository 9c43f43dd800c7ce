// All calls that are stalled in a simulated cluster.
import { fileRows } from './files.ts'
import { gatewayRows } from './gateway.ts'
import { imageRows } from './images.ts'
import { libradosRows } from './librados.ts'
import type { Rows } from './stage.ts'

export const ROWS: Readonly<Record<string, Rows>> = { librados: libradosRows, images: imageRows, files: fileRows, gateway: gatewayRows }
