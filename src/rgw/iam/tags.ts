// IAM's operations on the tags of users, roles, managed policies and identity providers.
import { ServiceError } from '../common/service-error.ts'
import type { NameValue } from '../identity/records.ts'
import type { XmlNode } from '../xml/mod.ts'
import { listOf, type ServiceCall, type ServiceOperations } from './call.ts'
import { type EntityType, onExisting } from './entities.ts'
import { limitExceeded, PAGING, page } from './responses.ts'

export const TAGS_MAX = 50

export const tagNode = ({ name, value }: NameValue): XmlNode => ({ Key: name, Value: value })
export const tagsNode = (tags: readonly NameValue[] = []): XmlNode | undefined => (tags.length > 0 ? listOf(tags.map(tagNode)) : undefined)

/** IAM's tag keys are case-insensitive. */
function withoutTags(tags: readonly NameValue[], names: readonly string[]): NameValue[] {
  const removed = new Set(names.map((name) => name.toLowerCase()))
  return tags.filter(({ name }) => !removed.has(name.toLowerCase()))
}
/** Merges the call's tags into the existing tags. @throws ServiceError. */
export function withNewTags({ input }: ServiceCall, before: readonly NameValue[] = []): NameValue[] {
  const added = input.tags
  const names = added.map(({ name }) => name.toLowerCase())
  if (new Set(names).size < names.length)
    throw new ServiceError('InvalidInput', 'Duplicate tag keys found. Please note that Tag keys are case insensitive.')
  const tags = [...withoutTags(before, names), ...added]
  if (tags.length > TAGS_MAX) throw limitExceeded(`The request would exceed the limit of ${TAGS_MAX} tags for a resource.`)
  return tags
}

export const tagOperations = (of: EntityType<{ readonly tags?: readonly NameValue[] | undefined }>): ServiceOperations => ({
  [`Tag${of.type}`]: {
    takes: [of.parameter, 'Tags'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, ({ tags }) => ({ tags: withNewTags(call, tags) }))),
  },
  [`Untag${of.type}`]: {
    takes: [of.parameter, 'TagKeys'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, ({ tags = [] }) => ({ tags: withoutTags(tags, call.input.list('TagKeys')) }))),
  },
  [`List${of.type}Tags`]: {
    takes: [of.parameter, ...PAGING],
    needs: onExisting(of),
    run: async (call) => page(call, 'Tags', (await of.read(call)).tags ?? [], ({ name }) => name, tagNode),
  },
})
