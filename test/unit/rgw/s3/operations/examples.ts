// Prepares the valid call in an operation's row (support/s3-operations), in a bucket of its own. The tables in this folder vary these calls.
import type { S3 } from '@aws-sdk/client-s3'
import { type Example, operationRows, prepareExample } from '../../../../support/s3-operations/mod.ts'
import type { Fields, Preparation } from '../../../../support/s3-operations/row.ts'
import type { Fixture } from '../../harness.ts'
import { callsBy, implemented, type Operation } from '../../service-model.ts'

export function exampleOf({ s3 }: Fixture, name: string, preparation: Preparation = {}): Promise<Example> {
  const row = operationRows[name]
  if (!row) throw new Error(`${name} has no row`)
  return prepareExample(callsBy(s3), name, row.input, preparation)
}

/** 'ok', or the error's code. A HEAD response has no code: its status stands in, except for 403. */
export async function outcomeOf(call: Promise<Fields>): Promise<string> {
  try {
    const { Errors } = (await call) as { Errors?: { Code: string }[] }
    return Errors?.[0]?.Code ?? 'ok'
  } catch (error) {
    const { name, $metadata } = error as { name: string; $metadata?: { httpStatusCode?: number } }
    if (!$metadata?.httpStatusCode) throw error
    if (!/^(Unknown|UnknownError|NotFound|\d+)$/.test(name)) return name
    return $metadata.httpStatusCode === 403 ? 'AccessDenied' : String($metadata.httpStatusCode)
  }
}

const modelOf = (name: string): Operation => implemented.find((one) => one.name === name) as Operation
export const hasMember = (name: string, member: string): boolean => modelOf(name).asks.some((ask) => ask.member === member)

/** A user that is no admin. */
export async function newUser(fixture: Fixture, uid: string): Promise<S3> {
  await fixture.rgw.users.create({ uid, displayName: uid, email: `${uid}@example.org`, accessKey: uid, secretKey: uid })
  return fixture.client({ credentials: { accessKeyId: uid, secretAccessKey: uid } })
}
export const anonymousClient = (fixture: Fixture): S3 => fixture.client({ signer: { sign: async (request) => request } })
