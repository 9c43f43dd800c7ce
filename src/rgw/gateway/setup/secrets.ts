// Keeps placeholders from being secret keys. Release 0.2.0 took every text in a setup file literally, so a store may hold such keys.
import { placeholderIn, randomSecret } from '../../../base/mod.ts'
import { accountOf, type Membership } from '../../access/accounts.ts'
import { asOperator } from '../../service/identities/administration.ts'
import type { Store } from '../../service/store.ts'

export const SECRET_FORMS = `write \${NAME} or { env: NAME } to read a variable, or { file: PATH } to read a file`

/** The file is stricter than a variable, because it has $$ for a password that begins with a dollar sign. */
export const placeholderInFile = (text: string): string | undefined =>
  placeholderIn(text) ?? (/^\$[A-Za-z_]\w*$/.test(text) ? '$NAME' : undefined)

/**
 * Replaces each secret key that is a placeholder of the file with a random one, while the file cannot supply the real one.
 * @param texts the texts in the file. @returns a warning for each such key.
 */
export async function withdrawPlaceholders(store: Store, account: Membership, texts: ReadonlySet<string>): Promise<string[]> {
  const warnings: string[] = []
  for (const { uid, keys } of await store.users.membersOf(accountOf(account) ?? ''))
    for (const { accessKey, secretKey } of keys) {
      if (!texts.has(secretKey) || !placeholderInFile(secretKey)) continue
      const missing = (): Error => new Error(`the access key '${accessKey}' has just been removed`)
      await asOperator(store).updateKey(uid, accessKey, missing, () => ({ secretKey: randomSecret(store.context.env.random) }))
      warnings.push(`the secret of the access key '${accessKey}' was a placeholder, so the key does not work until the file is corrected`)
    }
  return warnings
}
