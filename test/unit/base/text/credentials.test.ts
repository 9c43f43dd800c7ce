// Every generated key, secret and password has only letters and digits, whatever the random bytes are.
import { expect, test } from 'vitest'
import { newAccessKey, newSecretKey } from '../../../../cluster/config/s3-settings.ts'
import { randomAccessKey, randomSecret } from '../../../../src/base/mod.ts'
import { startFixture } from '../../rgw/harness.ts'
import { Admin } from '../../rgw/minio/harness.ts'

const KEYS = /^[A-Z\d]{20} [A-Za-z\d]{40}$/

test('no random bytes give another character, and every letter and digit occurs', () => {
  const seen = new Set<string>()
  for (let value = 0; value < 256; value++) {
    for (const rest of [0, value]) {
      const random = { bytes: (length: number) => Uint8Array.from({ length }, (_, n) => (n % 4 === 0 ? value : rest)) }
      expect(`${randomAccessKey(random)} ${randomSecret(random)}`).toMatch(KEYS)
      seen.add(randomSecret(random, 1))
    }
  }
  expect(seen.size).toBe(62)
})

test('the keys of a new cluster, a user, a subuser and a service account have only letters and digits', async () => {
  const fixture = await startFixture()
  try {
    const { users } = fixture.rgw
    for (let n = 0; n < 20; n++) {
      expect(`${newAccessKey()} ${newSecretKey()}`).toMatch(KEYS)
      await users.addKey('tester')
      await new Admin(fixture).must('PUT add-service-account', {})
      expect((await users.setSwiftKey('tester', 'swift')).swiftKeys[0]?.value).toMatch(/^[A-Za-z\d]{40}$/)
    }
    const generated = (await users.info('tester')).keys.slice(1)
    expect(generated.filter(({ accessKey, secretKey }) => KEYS.test(`${accessKey} ${secretKey}`))).toHaveLength(40)
  } finally {
    await fixture.stop()
  }
})
