// Assertions that stay enabled in production. After a failed assertion the process cannot be trusted and must exit.
export class AssertionFailed extends Error {
  override readonly name = 'AssertionFailed'
}

export function assert(fact: unknown, message: string): asserts fact {
  if (!fact) throw new AssertionFailed(message)
}
