// The code under test: it knows S3, and nothing of Sepiola.
import { GetObjectCommand, S3 } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'

export class Avatars {
  readonly #s3 = new S3()

  async save(user: string, picture: string): Promise<void> {
    await this.#s3.putObject({ Bucket: 'avatars', Key: user, Body: picture })
  }
  async users(): Promise<string[]> {
    const { Contents = [] } = await this.#s3.listObjectsV2({ Bucket: 'avatars' })
    return Contents.map(({ Key = '' }) => Key)
  }
  /** Good for an hour. */
  link(user: string): Promise<string> {
    return getSignedUrl(this.#s3, new GetObjectCommand({ Bucket: 'avatars', Key: user }), { expiresIn: 3600 })
  }
}
