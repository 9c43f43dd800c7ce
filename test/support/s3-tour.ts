// A tour through every S3 operation that the gateway supports. It makes the call of each row in s3-operations, in a bucket of its own.
import { expect } from 'vitest'
import { operationRows, prepareExample } from './s3-operations/mod.ts'
import type { Call, Expected, Fields } from './s3-operations/row.ts'

function expectFields(name: string, answer: Fields, expected: Expected, input: Fields): void {
  for (const [member, value] of Object.entries(typeof expected === 'function' ? expected(input) : expected)) {
    // Clients differ in how they report an empty element.
    if (value === undefined) expect(answer[member], `${member} of ${name}`).toBeFalsy()
    else expect(answer, name).toMatchObject({ [member]: value })
  }
}

/**
 * @param send makes each operation's call once.
 * @param sdk prepares the calls and checks their effects. It must reject with an error whose name is S3's error code.
 */
export async function tour(send: Call, sdk: Call): Promise<void> {
  for (const [name, row] of Object.entries(operationRows)) {
    if (row.tour === false) continue
    const { input, owner } = await prepareExample(sdk, name, row.tour ?? row.input)
    expectFields(name, await send(name, input), row.answer ?? {}, input)
    if (!row.effect) continue
    const [operation, expected] = row.effect
    const { Key, Id, UploadId } = input
    const shown = owner(operation, { Key, Id, UploadId })
    if (typeof expected === 'string') await expect(shown, name).rejects.toMatchObject({ name: expected })
    else expectFields(name, await shown, expected, input)
  }
}
