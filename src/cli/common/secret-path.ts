// Finds the file that a _FILE variable names.
import { existsSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'

/** Container engines mount secrets here, and MinIO's image resolves a bare file name against it. */
const SECRETS = '/run/secrets'

export function secretPath(value: string): string {
  const mounted = join(SECRETS, value)
  return !isAbsolute(value) && existsSync(mounted) ? mounted : value
}
